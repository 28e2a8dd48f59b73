// A limit on the requests of one kind that are in progress, and so on their connections.

'use strict';

const { Deadline } = require('./deadline.js');

const MAX_REQUESTS = 64;
const MAX_TIMER_SECONDS = 2_000_000;

/** @typedef {{ grant?: () => void, next?: Waiter }} Waiter A waiter that has given up has no `grant`. */

/** A linked list, because removing the first element of a long Array or Set is slow. */
class Queue {
  /** @type {Waiter} */
  #beforeFirst = {};
  #last = this.#beforeFirst;

  /** @param {Waiter} waiter */
  add(waiter) {
    this.#last = this.#last.next = waiter;
  }

  /** Returns false if nobody waits. */
  grantFirst() {
    while (this.#beforeFirst.next) {
      this.#beforeFirst = this.#beforeFirst.next;
      if (!this.#beforeFirst.grant) continue;
      this.#beforeFirst.grant();
      return true;
    }
    return false;
  }
}

/** Serves new calls and retries in turn, so that neither waits for all of the others. */
class Permits {
  /** When a request last got its final response. */
  respondedAt = new Deadline(0);
  #free = MAX_REQUESTS;
  #calls = new Queue();
  #retries = new Queue();
  #turns = [this.#calls, this.#retries];

  /**
   * Waits for a permit, which the caller must release. Returns false if the time runs out or the signal aborts.
   * @type {(seconds: number, signal?: AbortSignal, isRetry?: boolean) => Promise<boolean>}
   */
  async acquire(seconds, signal, isRetry = false) {
    if (this.#free > 0) {
      this.#free--;
      return true;
    }
    return seconds > 0 && !signal?.aborted && new Promise(resolve => {
      /** @type {Waiter} */
      const waiter = { grant: () => leave(true) };
      const giveUp = () => leave(false);
      const timer = seconds < MAX_TIMER_SECONDS ? setTimeout(giveUp, seconds * 1000) : undefined;
      /** @param {boolean} isGranted */
      function leave(isGranted) {
        waiter.grant = undefined;
        clearTimeout(timer);
        signal?.removeEventListener('abort', giveUp);
        resolve(isGranted);
      }
      (isRetry ? this.#retries : this.#calls).add(waiter);
      signal?.addEventListener('abort', giveUp);
    });
  }

  release() {
    if (!this.#turns.reverse().some(queue => queue.grantFirst())) this.#free++;
  }
}

exports.Permits = Permits;
