// The earlier values of the selected key, if a policy keeps them.

import { get, timeOf } from '../common/api.js';
import { element, make } from '../common/dom.js';
import { advice, plain, size } from '../common/words.js';
import { isLock } from './stored.js';

const SHOWN_AT_ONCE = 50;

export class History {
  /** The callbacks get the key as the user has seen it, and the earlier value if there is one. */
  constructor(identity, onView, onBack, onRevert) {
    Object.assign(this, { identity, onView, onBack, onRevert });
    this.requestId = 0;
  }

  /** Lists the earlier values of a key that has been read, newest first. */
  async show(stored) {
    const requestId = this.clear(!stored?.history);
    try {
      const entries = [];
      for (let after = stored?.history ? '' : undefined; after !== undefined && requestId === this.requestId;) {
        const page = await get(`/kv/?prefix=${stored.history}&delimiter=/&after=${encodeURIComponent(after)}`);
        entries.push(...page.keys);
        after = page.next;
      }
      if (requestId === this.requestId) {
        this.note('', !entries.length ? 'No earlier value is visible.'
          : `Earlier values, newest first.${isLock(stored.type) ? ' The key is a lock now, so it cannot be reverted.' : ''}`);
        this.append(stored, entries.reverse());
      }
    } catch (problem) {
      this.note('bad', `Listing the history failed. ${advice(problem)}`);
    }
  }

  /** Offers the way back to a key while one of its earlier values is open. */
  showOrigin(stored, entry) {
    this.clear(false);
    this.note('', `This is the value that ${plain(stored.key)} got at ${writtenAt(entry)}.`);
    element('versions').append(make('div', { class: 'row' }, button('Back to the key', () => this.onBack(stored)), this.revertButton(stored, entry)));
  }

  clear(isHidden) {
    element('history').hidden = isHidden;
    element('versions').replaceChildren();
    return ++this.requestId;
  }

  append(stored, entries) {
    const rows = entries.slice(0, SHOWN_AT_ONCE).map(entry => make('div', { class: 'row' },
      make('span', { class: 'grow' }, writtenAt(entry)), make('span', { class: 'muted' }, size(entry.bytes)),
      button('View', () => this.onView(stored, entry)), this.revertButton(stored, entry)));
    element('versions').append(...rows);
    const older = entries.slice(SHOWN_AT_ONCE);
    if (older.length) {
      const more = button(`Show older values (${older.length} more)`, () => {
        more.remove();
        this.append(stored, older).querySelector('button').focus();
      });
      element('versions').append(more);
    }
    return rows[0];
  }

  revertButton(stored, entry) {
    return this.identity.may('write', stored.key) && !isLock(stored.type) && button('Revert', () => this.onRevert(stored, entry));
  }

  note(tone, text) {
    element('history-note').className = `hint ${tone}`;
    element('history-note').textContent = text;
  }
}

export function writtenAt(entry) {
  return timeOf(entry.key.slice(-32))?.toLocaleString() ?? 'an unknown time';
}

function button(text, onclick) {
  return make('button', { type: 'button', class: 'small', onclick }, text);
}
