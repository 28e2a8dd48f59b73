// Follows changes of keys for as long as the page wants, over breaks of the connection.

import { follow } from './api.js';
import { Journal } from './journal.js';
import { make } from './page.js';
import { plain, size } from './words.js';

const FIRST_RETRY_MS = 500;
const MAX_RETRY_MS = 8000;
const MAX_TOLD = 1000;
const IDLE = 'Each change appears here at once, while you follow.';
const MISSED = 'some changes were missed; the list is new';
const TONES = { put: 'good', delete: 'bad', expire: 'warn' };

const element = id => document.getElementById(id);

export class Changes {
  /** Calls back with the key of each change, when changes may have been missed, and with a key that is chosen. */
  constructor(onChange, onGap, onChoose) {
    this.onChange = onChange;
    this.onGap = onGap;
    this.onChoose = onChoose;
    this.path = null;
    /** The last change of each of the keys that changed last. */
    this.told = new Map();
    this.ending = new AbortController();
    this.journal = new Journal(element('journal'));
  }

  stop() {
    this.ending.abort();
    this.path = null;
    this.tell('not following', '', IDLE);
  }

  /** Follows a path, and nothing else from now on. */
  async follow(path, what) {
    if (path === this.path) {
      return;
    }
    this.ending.abort();
    this.path = path;
    this.ending = new AbortController();
    const { signal } = this.ending;
    this.tell('connecting', 'warn', what);
    let pause = FIRST_RETRY_MS, after, isGap = true;
    const onOpen = () => {
      this.tell('live', 'good', what);
      pause = FIRST_RETRY_MS;
      if (isGap) {
        this.onGap();
      }
    };
    const onMessage = message => {
      after = message.id ?? after;
      if (message.event === 'reset') {
        this.journal.add(MISSED, 'warn');
        this.onGap();
      } else if (message.event in TONES) {
        this.take(message);
      }
    };
    while (!signal.aborted) {
      const trouble = await follow(after ? `${path}&reset` : path, { onMessage, onOpen, after, signal }).then(() => new Error('the stream ended'), problem => problem);
      if (signal.aborted) {
        return;
      }
      if (after && trouble.status === 400) { // a node of version 0.2.0, behind the same load balancer, rejects "reset"
        after = undefined;
        this.journal.add(MISSED, 'warn');
      } else if (trouble.status >= 400 && trouble.status < 429) {
        this.tell('refused', 'bad', trouble.message);
        return;
      }
      isGap = after === undefined;
      this.tell('trying again', 'bad', trouble instanceof TypeError ? 'this node does not answer' : trouble.message);
      await new Promise(resolve => setTimeout(resolve, pause));
      pause = Math.min(pause * 2, MAX_RETRY_MS);
    }
  }

  take(message) {
    const { key, bytes, etag } = message.data;
    if (this.isTold(key, `${message.event} ${etag}`)) {
      return;
    }
    const button = make('button', { type: 'button', title: key, textContent: plain(key) });
    button.addEventListener('click', () => this.onChoose(key));
    this.journal.add(make('span', {}, make('b', { className: TONES[message.event], textContent: message.event }), ' ', button, message.event === 'put' ? ` ${size(bytes)}` : ''), '');
    this.onChange(key);
  }

  /** Whether the last thing told of a key was the same: after a break some changes come again. */
  isTold(key, change) {
    const isSame = this.told.get(key) === change;
    this.told.delete(key);
    this.told.set(key, change);
    if (this.told.size > MAX_TOLD) {
      this.told.delete(this.told.keys().next().value);
    }
    return isSame;
  }

  tell(state, tone, note) {
    element('follow-state').textContent = state;
    element('follow-state').className = `pill ${tone}`;
    element('follow-note').textContent = note;
  }
}
