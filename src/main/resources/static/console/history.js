// The earlier values of the selected key, if a policy keeps them.

import { get, pathOf, send, succeeded, timeOf } from './api.js';
import { make } from './page.js';
import { advice, plain, size } from './words.js';

const MAX_SHOWN = 50;

const element = id => document.getElementById(id);

export class History {
  /** @param open selects a key */
  constructor(open) {
    this.open = open;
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
        this.note('', entries.length ? `The ${entries.length} newest earlier values:` : 'No earlier value is visible.');
        element('versions').replaceChildren(...entries.reverse().map(entry => this.row(key, entry)));
      }
    } catch (problem) {
      this.note('bad', `listing the history failed: ${advice(problem)}`);
    }
  }

  row(key, entry) {
    const written = timeOf(entry.key.slice(-32))?.toLocaleString() ?? 'an unknown time';
    return make('div', { className: 'row' }, make('span', { className: 'grow' }, `${written}, ${size(entry.bytes)}`),
      make('button', { type: 'button', onclick: () => this.open(entry.key) }, 'View'),
      make('button', { type: 'button', onclick: () => this.revert(key, entry, written) }, 'Revert'));
  }

  async revert(key, entry, written) {
    if (confirm(`Revert ${plain(key)} to the value of ${written}? The present value joins the history.`)) {
      try {
        await succeeded(await send(pathOf(entry.key), { method: 'COPY', headers: { Destination: pathOf(key) } }));
        this.open(key);
      } catch (problem) {
        this.note('bad', `reverting failed: ${advice(problem)}`);
      }
    }
  }

  note(tone, text) {
    element('history-note').className = `hint spaced ${tone}`;
    element('history-note').textContent = text;
  }
}
