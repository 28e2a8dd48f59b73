// Formats counts, sizes, times, keys and errors for display.

import { make } from './dom.js';

const UNITS = [['d', 86400], ['h', 3600], ['min', 60], ['s', 1]];
/** Invisible characters, and characters that change the text direction. */
const HIDDEN = /[\u00ad\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g;
const LIST = new Intl.ListFormat('en-GB');

export function number(value) {
  return value.toLocaleString('en');
}

/** A number with its noun: "1 slot", "4,096 slots". */
export function count(value, noun) {
  return `${number(value)} ${noun}${value === 1 ? '' : 's'}`;
}

/** "a, b and c" */
export function listed(words) {
  return LIST.format(words);
}

export function size(bytes) {
  const power = [4, 3, 2, 1].find(each => bytes >= 1024 ** each);
  return power ? `${(bytes / 1024 ** power).toFixed(1)} ${'KMGT'[power - 1]}iB` : `${bytes} B`;
}

export function duration(micros) {
  return micros < 1000 ? `${micros} µs` : `${(micros / 1000).toFixed(1)} ms`;
}

/** Gives a phrase, such as the detail of a problem, a capital and a full stop. A node's name keeps its spelling. */
export function sentence(phrase) {
  return phrase.replace(/^[a-z](?=[a-z]* )/, letter => letter.toUpperCase()).replace(/\.?$/, '.');
}

/** What went wrong, and what to do about it. */
export function advice(problem) {
  if (problem.name === 'TimeoutError') {
    return 'This node has not responded in time.';
  }
  if (problem.status === undefined) {
    return 'This node does not respond. Check that it is running.';
  }
  return sentence(problem.message) + (problem.status === 429 || problem.status === 503 ? ' Try again in a moment.' : '');
}

/**
 * Makes invisible characters in a key visible, because a client may have used them to imitate another key. Spaces become
 * visible if the key has nothing else.
 */
export function plain(key) {
  return key.replace(key.trim() ? HIDDEN : /\s/g, each => `\u27e8${each.codePointAt(0).toString(16)}\u27e9`);
}

/** A time element that shows its distance from now and updates while it is on the page. */
export function moment(date) {
  const time = make('time', { datetime: date.toISOString(), title: date.toLocaleString() });
  update(time);
  return time;
}

/** Like moment, for an expiry. It stops at zero, and then sends the event "expired" with growing pauses. */
export function countdown(date) {
  const time = make('time', { datetime: date.toISOString(), title: date.toLocaleString(), 'data-due': Math.max(0, 2 * (Date.now() - date) / 1000) });
  update(time);
  return time;
}

function update(time) {
  const passed = (Date.now() - Date.parse(time.dateTime)) / 1000;
  const isCountdown = 'due' in time.dataset;
  if (isCountdown && time.isConnected && passed >= Number(time.dataset.due)) {
    time.dataset.due = 2 * passed + 1;
    time.dispatchEvent(new Event('expired', { bubbles: true }));
  }
  const seconds = isCountdown ? Math.max(0, -passed) : Math.abs(passed);
  const [unit, length] = UNITS.find(each => seconds >= each[1]) ?? UNITS.at(-1);
  time.textContent = `${Math.round(seconds / length)} ${unit}`;
}

setInterval(() => document.hidden || document.querySelectorAll('time[datetime]').forEach(update), 1000);
