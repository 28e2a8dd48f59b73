// The public methods of the client, which index.d.ts describes.

'use strict';

const { Cluster } = require('./cluster.js');
const { invalid } = require('./errors.js');
const { Feed } = require('./feed.js');
const { listing, read, update, write } = require('./keys.js');
const { hold } = require('./lock.js');
const { mirrorOf } = require('./mirror.js');
const { Snapshots } = require('./snapshots.js');
const { transact, updateAll } = require('./transaction.js');
const { Entry, contentTypeOf, duration, keyPath, only, textOf, toBytes } = require('./values.js');

/** @import { Client as Api, ClientOptions } from '../index.js' */

const MAX_BYTES = 64 << 20;

/** @implements {Api} */
class Client {
  #cluster;

  /** @param {ClientOptions} options */
  constructor(options = {}) {
    this.#cluster = new Cluster(options);
  }

  /** @type {Api['get']} */
  get(key) {
    return read(this.#cluster, key);
  }

  /** @type {Api['put']} */
  async put(key, value, options = {}) {
    const { ttl, contentType, ifMatch, ifAbsent } = only(options, 'ttl', 'contentType', 'ifMatch', 'ifAbsent');
    const headers = { 'Content-Type': contentType ?? contentTypeOf(value), 'If-Match': ifMatch,
      'If-None-Match': ifAbsent ? '*' : undefined };
    const path = keyPath(key, { ttl: duration(ttl) });
    const reply = await write(this.#cluster, { method: 'PUT', path, headers, body: toBytes(value) });
    return reply.header('Kadmos-Version') ?? '';
  }

  /** @type {Api['delete']} */
  async delete(key, options = {}) {
    const headers = { 'If-Match': only(options, 'ifMatch').ifMatch };
    await write(this.#cluster, { method: 'DELETE', path: keyPath(key), headers });
  }

  /** @type {Api['add']} */
  async add(key, amount = 1, options = {}) {
    if (typeof amount !== 'bigint' && !Number.isSafeInteger(amount)) {
      throw invalid(`amount must be a bigint or a safe integer, not ${amount}`);
    }
    const initialTtl = duration(only(options, 'initialTtl').initialTtl, 'initialTtl');
    const reply = await write(this.#cluster, { method: 'POST', path: keyPath(key, { add: `${amount}`, initialTtl }) });
    return reply.status === 200 ? BigInt(reply.body.toString()) : undefined;
  }

  /** @type {Api['keys']} */
  async* keys(prefix, bounds = {}) {
    for await (const { key } of listing(this.#cluster, arguments.length ? checked(prefix) : '', bounds)) yield key;
  }

  /** @type {Api['list']} */
  async* list(prefix, bounds = {}) {
    for await (const fields of listing(this.#cluster, arguments.length ? checked(prefix) : '', bounds, 'true')) {
      const entry = 'value' in fields ? new Entry(fields.key, fields) : await this.get(fields.key);
      if (entry) yield entry;
    }
  }

  /** @type {Api['update']} */
  async update(key, change, ...rest) {
    requireNoOptions(rest);
    return textOf(key, await update(this.#cluster, key, 'text', async old => {
      // A caller without a type checker can return bytes.
      const value = /** @type {Awaited<ReturnType<typeof change>> | Uint8Array} */ (await change(old));
      if (value instanceof Uint8Array) throw invalid('the function of update must return a string; see updateBytes');
      return value;
    }));
  }

  /** @type {Api['updateBytes']} */
  async updateBytes(key, change, ...rest) {
    requireNoOptions(rest);
    return update(this.#cluster, key, 'value', change);
  }

  /** @type {Api['updateAll']} */
  updateAll(keys, change, options = {}) {
    return updateAll(this.#cluster, keys, 'text', change, options);
  }

  /** @type {Api['updateAllBytes']} */
  updateAllBytes(keys, change, options = {}) {
    return updateAll(this.#cluster, keys, 'value', change, options);
  }

  /** @type {Api['transact']} */
  transact(operations, options = {}) {
    return transact(this.#cluster, operations, options);
  }

  /** @type {Api['lock']} */
  lock(key, ttl, work, options) {
    return hold(this.#cluster, key, ttl, work, options);
  }

  /** @type {Api['mirror']} */
  mirror(prefix, options = {}) {
    const { maxBytes = MAX_BYTES, signal } = only(options, 'maxBytes', 'signal');
    return mirrorOf(new Feed(this.#cluster, checked(prefix), maxBytes), entry => entry, signal);
  }

  /** @type {Api['snapshot']} */
  async snapshot(prefix, options = {}) {
    return new Snapshots(this.#cluster, checked(prefix), only(options, 'maxBytes').maxBytes ?? MAX_BYTES).first();
  }

  /** @type {Api['snapshots']} */
  snapshots(prefix, options = {}) {
    const { maxBytes = MAX_BYTES, signal } = only(options, 'maxBytes', 'signal');
    return mirrorOf(new Snapshots(this.#cluster, checked(prefix), maxBytes), entry => entry, signal);
  }

  close() {
    this.#cluster.close();
  }
}

/** A missing prefix must not select all keys. @param {string | undefined} prefix */
function checked(prefix) {
  if (typeof prefix !== 'string') throw invalid(`a prefix must be a string, not ${prefix}; '' selects all keys`);
  return prefix;
}

/** A guard must not be ignored. @param {unknown[]} rest */
function requireNoOptions(rest) {
  if (rest.length > 0) throw invalid('an update of one key has no options; a guarded update must use updateAll');
}

exports.Client = Client;
