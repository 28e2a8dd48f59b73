// The earlier values of the selected key, if a policy keeps them.

import { get, idempotent, pathOf, send, succeeded, timeOf } from '../common/api.js';
import { confirmed } from '../common/confirm.js';
import { element, make } from '../common/dom.js';
import { advice, plain, size } from '../common/words.js';

const MAX_SHOWN = 50;

export class History {
  /** The callbacks run when the user selects an earlier value, and after a revert. */
  constructor(identity, onChoose, onReverted) {
    Object.assign(this, { identity, onChoose, onReverted });
    this.requestId = 0;
  }

  /** Lists the newest archived values. The header Kadmos-History names their folder, and is null without a policy. */
  async show(key, header) {
    const requestId = ++this.requestId;
    element('history').hidden = !header;
    element('versions').replaceChildren();
    try {
      let entries = [];
      for (let after = header ? '' : undefined; after !== undefined && requestId === this.requestId;) {
        const page = await get(`/kv/?prefix=${header}&delimiter=/&after=${encodeURIComponent(after)}`);
        entries = [...entries, ...page.keys].slice(-MAX_SHOWN);
        after = page.next;
      }
      if (requestId === this.requestId) {
        this.note('', entries.length ? `Earlier values, newest first${entries.length < MAX_SHOWN ? '' : ` (at most ${MAX_SHOWN})`}.` : 'No earlier value is visible.');
        element('versions').replaceChildren(...entries.reverse().map(entry => this.row(key, entry)));
      }
    } catch (problem) {
      this.note('bad', `Listing the history failed. ${advice(problem)}`);
    }
  }

  row(key, entry) {
    const written = timeOf(entry.key.slice(-32))?.toLocaleString() ?? 'an unknown time';
    return make('div', { class: 'row' }, make('span', { class: 'grow' }, written), make('span', { class: 'muted' }, size(entry.bytes)),
      make('button', { type: 'button', class: 'small', onclick: () => this.onChoose(entry.key) }, 'View'),
      this.identity.may('write', key) && make('button', { type: 'button', class: 'small', onclick: () => this.revert(key, entry, written) }, 'Revert'));
  }

  async revert(key, entry, written) {
    if (await confirmed(`Revert ${plain(key)}?`, `The key gets its value of ${written}. The present value joins the history.`, 'Revert')) {
      try {
        await succeeded(await send(pathOf(entry.key), { method: 'COPY', headers: { ...idempotent(), Destination: pathOf(key) } }));
        this.onReverted();
      } catch (problem) {
        this.note('bad', `Reverting failed. ${advice(problem)}`);
      }
    }
  }

  note(tone, text) {
    element('history-note').className = `hint ${tone}`;
    element('history-note').textContent = text;
  }
}
