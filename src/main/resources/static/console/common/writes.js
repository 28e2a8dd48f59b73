// What all writes of the console share: a time limit, and what follows when their outcome is unknown.

import { idempotent, send } from './api.js';
import { advice } from './words.js';

const TIMEOUT_MS = 20000;
/** A proxy or a node may need this long to pass on a byte that the browser no longer sees. */
const MS_PER_BYTE = 0.001;
export const MAY_BE_APPLIED = 'The change may have been applied. Repeat it to find out.';

/**
 * Runs a request with a signal that aborts it with a TimeoutError if nothing happens for too long. The request also gets
 * a function with which it reports progress.
 *
 * @param bytes the size of a value that must be stored before the response
 */
export async function inTime(request, bytes = 0) {
  const timeout = new AbortController();
  let alarm;
  const restart = () => {
    clearTimeout(alarm);
    alarm = setTimeout(() => timeout.abort(new DOMException('the request timed out', 'TimeoutError')), TIMEOUT_MS + bytes * MS_PER_BYTE);
  };
  restart();
  try {
    return await request(timeout.signal, restart);
  } finally {
    clearTimeout(alarm);
  }
}

/** Throws a TimeoutError unless the response begins in time. */
export function sendInTime(path, options, bytes) {
  return inTime(signal => send(path, { ...options, signal }), bytes);
}

/** Explains a failed write. Only the node itself can say that nothing was changed, and a proxy's error may hide its response. */
export function failureOfWrite(problem) {
  return advice(problem) + (problem.status === undefined || problem.status >= 500 && !problem.isOfNode ? ` ${MAY_BE_APPLIED}` : '');
}

/** Gives a write the same idempotency key for as long as its outcome is unknown. */
export class Unconfirmed {
  constructor() {
    this.last = null;
  }

  /** Whether a write, described by any JSON value, has been sent without a known outcome. */
  has(what) {
    return this.last?.what === JSON.stringify(what);
  }

  /** Runs a request, which gets the header with the idempotency key. */
  async send(what, request) {
    this.last = this.has(what) ? this.last : { what: JSON.stringify(what), once: idempotent() };
    try {
      const result = await request(this.last.once);
      this.forget();
      return result;
    } catch (problem) {
      if (problem.status < 500) {
        this.forget();
      }
      throw problem;
    }
  }

  forget() {
    this.last = null;
  }
}
