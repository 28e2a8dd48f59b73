// Formats sizes, times, keys and errors for display.

import { make } from './page.js';

const UNITS = [['d', 86400], ['h', 3600], ['min', 60], ['s', 1]];
/** Invisible characters, and characters that change the text direction. */
const HIDDEN = /[\u00ad\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g;
/** Control characters that indicate binary data. Tabs and line breaks are allowed. */
const BINARY = /[\u0000-\u0008\u000e-\u001a\u001c-\u001f]/;

/** Decodes bytes as UTF-8 text, or returns null if they are binary. */
export function textOf(bytes) {
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
    return BINARY.test(text) ? null : text;
  } catch {
    return null;
  }
}

export function size(bytes) {
  const power = [4, 3, 2, 1].find(each => bytes >= 1024 ** each);
  return power ? `${(bytes / 1024 ** power).toFixed(1)} ${'KMGT'[power - 1]}iB` : `${bytes} B`;
}

/** What went wrong, and what to do about it. */
export function advice(problem) {
  switch (problem.status) {
    case undefined: return 'no response from this node: check that it is running, then reload';
    case 400: return problem.message;
    case 401: case 403: return `${problem.message}: enter another token above`;
    case 404: return 'the key does not exist';
    default: return `${problem.message}: wait a moment, then reload`;
  }
}

/** Makes invisible characters in a key visible, because a client may have used them to imitate another key. */
export function plain(key) {
  return key.replace(HIDDEN, each => `\u27e8${each.codePointAt(0).toString(16)}\u27e9`);
}

/** A time element that shows its distance from now and updates while it is on the page. */
export function moment(date) {
  const time = make('time', { dateTime: date.toISOString(), title: date.toLocaleString() });
  update(time);
  return time;
}

function update(time) {
  const seconds = Math.abs(Date.now() - Date.parse(time.dateTime)) / 1000;
  const [unit, length] = UNITS.find(each => seconds >= each[1]) ?? UNITS.at(-1);
  time.textContent = `${Math.floor(seconds / length)} ${unit}`;
}

setInterval(() => document.hidden || document.querySelectorAll('time[datetime]').forEach(update), 1000);
