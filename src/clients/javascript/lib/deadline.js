'use strict';

const { setTimeout } = require('./builtins.js').timers;

/** Passes on the earlier of two clocks: one stops while the machine sleeps, and the other can be set back. */
class Deadline {
  /** @param {number} seconds */
  constructor(seconds, monotonic = performance.now(), wall = Date.now()) {
    this.monotonic = monotonic + seconds * 1000;
    this.wall = wall + seconds * 1000;
  }

  /** @param {number} seconds */
  plus(seconds) {
    return new Deadline(seconds, this.monotonic, this.wall);
  }

  remaining() {
    return Math.max(0, Math.min(this.monotonic - performance.now(), this.wall - Date.now())) / 1000;
  }

  hasPassed() {
    return this.remaining() === 0;
  }
}

/** Ends early if the signal aborts. @type {(seconds: number, signal?: AbortSignal) => Promise<void>} */
const pause = (seconds, signal) => setTimeout(seconds * 1000, undefined, { signal }).catch(() => {});

exports.Deadline = Deadline;
exports.pause = pause;
