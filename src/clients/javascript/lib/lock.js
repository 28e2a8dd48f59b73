// A lock that renews itself.

'use strict';

const { randomUUID } = require('./builtins.js').crypto;
const { Deadline, pause } = require('./deadline.js');
const { KadmosError, LOCK_LOST, TIMEOUT, describe, hasType, invalid, warn } = require('./errors.js');
const { duration, keyPath, only } = require('./values.js');

/** @import * as api from '../index.js' */
/** @import { Cluster, Request } from './cluster.js' */
/** @import { Reply } from './connections.js' */

/** A request that timed out may acquire the lock later, so a waiting client repeats it this often. */
const LONG_POLL = 5;
/** The seconds for a request that is sent although the caller's time is over. */
const LAST_REQUEST = 3;
const MAX_LATE_GRANTS = 10;
const CHECK_INTERVAL = 0.25;

/** The state behind each lock that the application has. @type {WeakMap<api.Lock, Lease>} */
const leases = new WeakMap();

/** @param {number} seconds */
const patience = seconds => Math.min(Math.max(seconds, 1), 10);

/**
 * The TTL counts from before the last request that was confirmed. The lock is lost when two thirds have passed, which
 * leaves the holder a third to stop. A lost lock is never held again, even if a late renewal succeeds.
 */
class Lease {
  end = new AbortController();

  /**
   * @param {Cluster} cluster
   * @param {string} key
   * @param {number} ttl
   * @param {Reply} grant
   */
  constructor(cluster, key, ttl, grant) {
    this.cluster = cluster;
    this.ttl = ttl;
    this.confirmedAt = grant.requestedAt;
    /** @type {api.Lock} */
    this.lock = Object.freeze({ key, fence: BigInt(grant.header('Kadmos-Fence') ?? ''),
      lease: grant.header('Kadmos-Lease') ?? '', signal: this.end.signal, isHeld: () => this.isHeld() });
    leases.set(this.lock, this);
  }

  isHeld() {
    if (this.after(2).hasPassed()) this.lose('no renewal was confirmed within two thirds of its TTL');
    return !this.end.signal.aborted;
  }

  /** @param {number} thirds */
  after(thirds) {
    return this.confirmedAt.plus(this.ttl * thirds / 3);
  }

  /** @param {string} reason */
  lose(reason) {
    this.end.abort(new KadmosError(`the lock ${this.lock.key} was lost, because ${reason}`, { type: LOCK_LOST }));
  }

  /**
   * Leaves a silent node after a tenth of the TTL, so that a renewal can try three nodes.
   * @type {(parameters: object, deadline: Deadline, signal?: AbortSignal) => Promise<Reply>}
   */
  send(parameters, deadline, signal) {
    return this.cluster.send({ method: 'POST', path: keyPath(this.lock.key, parameters), proof: 'Kadmos-Replicas',
      deadline, signal, timeout: patience(this.ttl / 10), missingFeature: reply => reply.status === 400 && 'leases' });
  }

  async renewUntilEnd() {
    const { signal } = this.end;
    for (; this.isHeld(); await pause(Math.min(this.after(1).remaining() || Infinity, CHECK_INTERVAL), signal)) {
      if (!this.after(1).hasPassed()) continue;
      try {
        const renewal = await this.send({ renew: this.lock.lease, ttl: duration(this.ttl) }, this.after(2), signal);
        if (this.isHeld()) this.confirmedAt = renewal.requestedAt;
      } catch (error) { // any but a lost lock may pass, such as a token that is about to be replaced
        const isFinal = hasType(error, LOCK_LOST) || this.after(2).hasPassed();
        if (isFinal) this.lose(`it could not be renewed: ${describe(error)}`);
      }
    }
    if (hasType(signal.reason, LOCK_LOST)) warn(signal.reason.message);
  }

  /** Throws if the lock was lost, or is left to expire. @param {number} limit */
  async release(limit) {
    const wasHeld = this.isHeld();
    this.end.abort();
    const deadline = new Deadline(Math.min(Math.max(this.after(3).remaining(), LAST_REQUEST), limit));
    await this.send({ unlock: this.lock.lease }, deadline).catch(error => {
      if (wasHeld) throw error;
    });
    if (!wasHeld) throw this.end.signal.reason;
  }
}

/** @type {(cluster: Cluster, ...parameters: Parameters<api.Client['lock']>) => Promise<any>} */
async function hold(cluster, key, ttl, work, options = {}) {
  const { wait = Infinity, signal } = only(options, 'wait', 'signal'), body = Buffer.from(randomUUID());
  if (ttl === undefined || typeof work !== 'function' || !(typeof wait === 'number' && wait >= 0)) {
    throw invalid('a lock must have a ttl and a function, and wait must be a number that is not negative');
  }
  /** @type {Request} */
  const request = { method: 'LOCK', path: keyPath(key, { lease: '', ttl: duration(ttl) }), body, isWrite: true, signal,
    headers: { 'Content-Type': 'text/plain' }, accept: [423], proof: 'Kadmos-Version', timeout: patience(ttl / 3),
    deadline: new Deadline(wait + LAST_REQUEST), missingFeature: reply => isPlainLock(reply) && 'leases' };
  const grant = await acquire(cluster, key, ttl, request, new Deadline(wait)).catch(async error => {
    // The node may have granted the lock. If this request fails too, the lock expires.
    await cluster.send({ method: 'UNLOCK', path: keyPath(key), body, accept: [423], retryFor: 1 }).catch(() => {});
    throw error;
  });
  const lease = new Lease(cluster, key, ttl, grant);
  void lease.renewUntilEnd();
  let result;
  try {
    result = await work(lease.lock);
  } catch (error) { // which a failed release must not hide
    await lease.release(LAST_REQUEST).catch(cause => warn(`The lock ${key} was not released: ${describe(cause)}`));
    throw error;
  }
  await lease.release(Infinity);
  return result;
}

/** @type {(cluster: Cluster, key: string, ttl: number, request: Request, end: Deadline) => Promise<Reply>} */
async function acquire(cluster, key, ttl, request, end) {
  for (let lateGrants = 0; lateGrants < MAX_LATE_GRANTS;) {
    const grant = await cluster.send(request);
    if (grant.status !== 423) {
      // A node omits the fencing token of a write that many others have already followed.
      if (grant.header('Kadmos-Fence') && !grant.requestedAt.plus(ttl / 3).hasPassed()) return grant;
      lateGrants++;
    } else if (end.hasPassed()) {
      throw new KadmosError(`423 another client still holds the lock ${key}`, { type: TIMEOUT, status: 423 });
    } else {
      const path = keyPath(key, { wait: duration(Math.min(end.remaining(), LONG_POLL) + 0.001) });
      await cluster.send({ method: 'GET', path, headers: { 'If-None-Match': '*' }, accept: [304, 404],
        deadline: request.deadline, signal: request.signal });
    }
  }
  throw new KadmosError(`the ttl of ${key} must be longer, because the cluster needs over a third of it to respond`);
}

/** @param {Reply} reply */
const isPlainLock = reply => reply.status === 200 && !!reply.header('Kadmos-Version') && !reply.header('Kadmos-Lease');

module.exports = { hold, leases };
