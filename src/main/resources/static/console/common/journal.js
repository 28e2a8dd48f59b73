// A log of events, newest first.

import { make } from './dom.js';

const MAX_ENTRIES = 200;

/** Adds a text or an element to the top of a list. */
export function addEntry(list, content, tone) {
  list.prepend(make('li', {}, make('time', {}, new Date().toLocaleTimeString([], { hour12: false })), make('span', { class: tone }, content)));
  list.children[MAX_ENTRIES]?.remove();
}
