// Lists the keys with a prefix, with folders and paging.

import { escaped, get, timeOf } from '../common/api.js';
import { element, make } from '../common/dom.js';
import { advice, count, countdown, moment, plain, size } from '../common/words.js';
import { isLock } from './stored.js';

const PAGE_ENTRIES = 50;
const TYPING_MS = 200;

export class KeyList {
  /** The callbacks run when the user selects a key, and when the prefix changes. */
  constructor(onChoose, onPrefix) {
    this.onChoose = onChoose;
    this.onPrefix = onPrefix;
    this.requestId = 0;
    /** The "after" parameter of each page up to the current one. */
    this.starts = [''];
    this.next = null;
    this.chosen = null;
    /** The query of the page whose rows are shown. */
    this.shown = null;
    let typing;
    element('prefix').addEventListener('input', () => {
      clearTimeout(typing);
      typing = setTimeout(() => this.begin(), TYPING_MS);
    });
    element('filter').addEventListener('submit', event => {
      event.preventDefault();
      clearTimeout(typing);
      this.begin();
    });
    element('folders').addEventListener('change', () => this.begin());
    element('next').addEventListener('click', () => this.turn([...this.starts, this.next]));
    element('previous').addEventListener('click', () => this.turn(this.starts.slice(0, -1)));
  }

  get prefix() {
    return element('prefix').value;
  }

  open(prefix) {
    element('prefix').value = prefix;
    this.begin();
  }

  /** Shows the first page. */
  begin() {
    this.onPrefix();
    this.turn(['']);
  }

  turn(starts) {
    this.starts = starts;
    element('filter').scrollIntoView({ block: 'nearest' }); // the end of a long page may be far below
    this.reload();
  }

  /** Loads the page. Discards the response if a newer request has started. */
  async reload() {
    const requestId = ++this.requestId;
    const folded = element('folders').checked;
    const query = new URLSearchParams({ prefix: this.prefix, after: this.starts.at(-1), limit: PAGE_ENTRIES, ...folded && { delimiter: '/' } });
    const folderLength = folded ? this.prefix.lastIndexOf('/') + 1 : 0;
    try {
      const page = await get(`/kv/?${query}`);
      if (requestId === this.requestId) {
        this.shown = `${query}`;
        this.show(page, folderLength);
      }
    } catch (problem) {
      if (requestId === this.requestId) {
        if (this.shown !== `${query}`) { // the rows are those of another folder or page
          this.shown = null;
          this.show({ prefixes: [], keys: [] }, folderLength);
        }
        this.fail(problem);
      }
    }
  }

  /** Shows a page, with names relative to the current folder. */
  show(page, folderLength) {
    this.next = page.next ?? null;
    const rows = [...page.prefixes.map(prefix => ({ name: prefix, row: this.folder(prefix, folderLength) })),
      ...page.keys.map(each => ({ name: each.key, row: this.key(each, folderLength) }))];
    rows.sort((a, b) => a.name < b.name ? -1 : 1);
    this.keepFocus(() => {
      element('list').tBodies[0].replaceChildren(...rows.map(each => each.row));
      element('trail').replaceChildren(...crumbs(this.prefix.slice(0, folderLength)));
    });
    element('list').classList.remove('stale');
    element('previous').disabled = this.starts.length === 1;
    element('next').disabled = this.next === null;
    element('previous').hidden = element('next').hidden = this.starts.length === 1 && this.next === null;
    const found = [[page.prefixes.length, 'folder'], [page.keys.length, 'key']].filter(([many]) => many > 0)
      .map(([many, noun]) => count(many, noun)).join(', ');
    const text = found || (this.next === null ? 'No keys' : 'No keys on this page, but there may be more');
    this.note(element('next').hidden ? text : `Page ${this.starts.length}: ${text}`, 'muted');
  }

  folder(prefix, folderLength) {
    const link = make('a', { href: `#${escaped(prefix)}`, title: prefix, class: 'folder' }, plain(prefix.slice(folderLength)));
    return make('tr', {}, make('td', {}, link), Array.from({ length: 4 }, () => make('td')));
  }

  key({ key, etag, bytes, contentType, expiresAt }, folderLength) {
    const written = timeOf(etag);
    const row = make('tr', {},
      make('td', {}, make('div', { class: 'entry' },
        make('button', { type: 'button', title: key, onclick: () => this.onChoose(key) }, plain(key.slice(folderLength) || key)),
        isLock(contentType) ? make('span', { class: 'pill warn' }, 'lock') : null)),
      make('td', { class: 'number' }, size(bytes)),
      make('td', { title: contentType }, contentType.split(';')[0]),
      make('td', { class: 'number' }, written ? moment(written) : '?'),
      make('td', { class: 'number' }, expiresAt ? countdown(new Date(expiresAt)) : '–'));
    markRow(row, key === this.chosen);
    return row;
  }

  /** Marks the row of the chosen key, if it is on the page. */
  mark(key) {
    this.chosen = key;
    element('list').querySelectorAll('button').forEach(button => markRow(button.closest('tr'), button.title === key));
  }

  /** Redraws the list, and keeps the keyboard focus on the same entry or moves it to the first one. */
  keepFocus(draw) {
    const focused = document.activeElement;
    const isInside = element('list').contains(focused) || element('trail').contains(focused);
    draw();
    if (isInside) {
      const entries = [...element('list').querySelectorAll('a, button')];
      (entries.find(each => each.title === focused.title) ?? entries[0] ?? element('prefix')).focus({ preventScroll: true });
    }
  }

  fail(problem) {
    element('list').classList.add('stale');
    this.note(advice(problem), 'bad');
  }

  note(text, tone) {
    element('list-note').textContent = text;
    element('list-note').className = `grow ${tone}`;
  }
}

function markRow(row, isChosen) {
  row.classList.toggle('chosen', isChosen);
  row.querySelector('button').setAttribute('aria-current', isChosen);
}

/** The breadcrumb links from the root to a folder. */
function crumbs(folder) {
  const steps = folder.split('/').slice(0, -1);
  return [make('a', { href: '#', title: '' }, 'all keys'), ...steps.flatMap((step, i) => {
    const prefix = `${steps.slice(0, i + 1).join('/')}/`;
    return [' / ', make('a', { href: `#${escaped(prefix)}`, title: prefix }, plain(step) || '(empty)')];
  })];
}
