// A copy of all keys with a prefix, which follows a change stream.

'use strict';

const { Deadline, pause } = require('./deadline.js');
const { KadmosError, TIMEOUT, describe, hasType, warn } = require('./errors.js');
const { read } = require('./keys.js');
const { Entry, prefixPath } = require('./values.js');

/** @import { Cluster } from './cluster.js' */
/** @import { Reply } from './connections.js' */
/** @import { Json } from './values.js' */

/** How long a value that cannot be read may delay the other keys. */
const READ_SECONDS = 5;
const REREAD_SECONDS = 15;
const RECONNECT_SECONDS = 0.25;

/**
 * Applies events while the caller iterates, so a slow caller only skips states.
 * @template T
 */
class Mirror {
  /** @type {Map<string, T>} */
  values = new Map();
  /** The events whose values could not be read. @type {Map<string, Json>} */
  unread = new Map();
  rereadAt = new Deadline(0);
  isSynced = false;

  /**
   * @param {Cluster} cluster
   * @param {{ maxBytes: number, signal?: AbortSignal }} limits
   * @param {(entry: Entry) => T} view
   */
  constructor(cluster, limits, view) {
    this.cluster = cluster;
    this.limits = limits;
    this.view = view;
  }

  /** @param {string} prefix */
  async* follow(prefix) {
    for await (const { event, data = '{}' } of events(this.cluster, prefix, this.limits.signal)) {
      await this.apply(event, JSON.parse(data));
      const hasRecovered = await this.reread();
      if (this.isSynced && (event || hasRecovered)) yield this.values;
    }
  }

  /** @type {(event: string | undefined, data: Json) => Promise<void>} */
  async apply(event, data) {
    if (event === 'reset') [this.values, this.unread, this.isSynced] = [new Map(), new Map(), false];
    else if (event === 'synced') this.isSynced = true;
    else if (event === 'delete' || event === 'expire') this.store(data.key, undefined);
    else if (event === 'put') await this.load(data);
  }

  /** @type {(key: string, entry: Entry | undefined) => void} */
  store(key, entry) {
    this.unread.delete(key);
    if (entry) this.values.set(key, this.view(entry));
    else this.values.delete(key);
  }

  /** @param {Json} data */
  async load(data) {
    const { key } = data, { maxBytes } = this.limits;
    if (data.bytes > maxBytes) {
      return this.omit(data, new KadmosError(`the value of ${key} has more than the ${maxBytes} bytes of maxBytes`));
    }
    if ('value' in data) return this.store(key, new Entry(key, data));
    try {
      this.store(key, await read(this.cluster, key, { ...this.limits, retryFor: READ_SECONDS }));
    } catch (error) {
      if (!(error instanceof KadmosError)) throw error;
      this.omit(data, error);
      this.unread.set(key, data);
      this.rereadAt = new Deadline(REREAD_SECONDS);
    }
  }

  /** @type {(data: Json, reason: KadmosError) => void} */
  omit(data, reason) {
    warn(`The mirror omits the value of ${data.key}: ${reason.message}`);
    this.store(data.key, new Entry(data.key, data, reason));
  }

  /** Repeats failed reads until one fails again, which moves it to the end. Returns whether any succeeded. */
  async reread() {
    const count = this.unread.size;
    for (const data of this.unread.values()) {
      if (!this.rereadAt.hasPassed()) break;
      await this.load(data);
    }
    return this.unread.size < count;
  }
}

/**
 * Yields the fields of each event or sign of life. Resumes after the last event, on any node.
 * @type {(cluster: Cluster, prefix: string, signal?: AbortSignal) => AsyncGenerator<Json, void>}
 */
async function* events(cluster, prefix, signal) {
  const path = prefixPath({ prefix, follow: '', initial: '', values: 'true' });
  for (let lastId; ; await pause(RECONNECT_SECONDS, signal)) {
    try {
      const reply = await cluster.send({ method: 'GET', path, headers: { 'Last-Event-ID': lastId }, signal,
        proof: 'Kadmos-Initial', isStream: true, missingFeature });
      for await (const fields of blocks(reply)) {
        yield fields;
        lastId = fields.id ?? lastId;
      }
    } catch (error) {
      if (!lastId || !hasType(error, TIMEOUT)) throw error;
      warn(`The mirror is out of date: ${describe(error)}`);
    }
  }
}

/** @type {(reply: Reply) => AsyncGenerator<Json, void>} */
async function* blocks({ stream }) {
  let rest = '';
  try {
    for await (const text of stream.setEncoding('utf8')) {
      const complete = (rest + text).split('\n\n');
      rest = complete.pop() ?? '';
      yield* complete.map(block => Object.fromEntries(block.split('\n').map(line => line.split(/: ?(.*)/s))));
    }
  } catch { // the connection broke, and the caller resumes
  }
}

/** Version 0.4.0 ignores the parameter `initial`, and rejects the event IDs of such a stream. @param {Reply} reply */
function missingFeature(reply) {
  const ignores = reply.header('Content-Type')?.startsWith('text/event-stream') && !reply.header('Kadmos-Initial');
  return ignores || (reply.status === 400 && reply.problem().detail?.includes('Last-Event-ID')) ? 'mirrors' : false;
}

module.exports = { Mirror };
