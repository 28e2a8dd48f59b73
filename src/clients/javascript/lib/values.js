// Keys, values, options and durations, and their forms on the wire.

'use strict';

const { brotliDecompressSync, inflateSync, unzipSync } = require('./builtins.js').zlib;
const { KadmosError, invalid } = require('./errors.js');

/** @import * as api from '../index.js' */
/** @typedef {Record<string, any>} Json */

const NEVER_EMPTY = ['ifMatch', 'ttl', 'initialTtl', 'guard'];
const DECOMPRESSORS = new Map([['gzip', unzipSync], ['x-gzip', unzipSync], ['deflate', inflateSync],
  ['br', brotliDecompressSync]]);

/** Removes a content encoding, as fetch does. @type {(bytes: Uint8Array, encoding?: string | null) => Uint8Array} */
const decompressed = (bytes, encoding) =>
  (bytes.length > 0 && DECOMPRESSORS.get(encoding?.toLowerCase() ?? '')?.(bytes)) || bytes;

/** @type {(key: string, bytes: Uint8Array, encoding?: string) => string} */
function textOf(key, bytes, encoding) {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(decompressed(bytes, encoding));
  } catch (cause) {
    throw new KadmosError(`the value of ${key} must be UTF-8 to be read as text`, { cause });
  }
}

/** @implements {api.Entry} */
class Entry {
  #value;

  /**
   * @param {string} key
   * @param {Json} fields of a listing, an event or a result
   * @param {Uint8Array | KadmosError} value if the fields lack it
   */
  constructor(key, fields, value = 'text' in fields ? Buffer.from(fields.text) : Buffer.from(fields.value, 'base64')) {
    this.key = key;
    this.etag = fields.etag;
    this.contentType = fields.contentType;
    this.contentEncoding = fields.contentEncoding;
    this.expiresAt = fields.expiresAt && new Date(fields.expiresAt);
    this.hasValue = !(value instanceof KadmosError);
    this.#value = value;
  }

  get value() {
    if (this.#value instanceof KadmosError) throw this.#value;
    return this.#value;
  }

  get text() {
    return textOf(this.key, this.value, this.contentEncoding);
  }

  get lockValue() {
    if (!this.contentType.endsWith('kadmos-lock=1')) return undefined;
    const text = new TextDecoder().decode(this.value);
    try {
      const value = JSON.parse(text)?.value;
      return typeof value === 'string' ? value : undefined;
    } catch { // a lock may have any body
      return undefined;
    }
  }

  /**
   * What `console.log` shows: only the size of the value, which may be a secret.
   * @type {(depth: number, options: object, inspect: (value: unknown, options: object) => string) => string}
   */
  [Symbol.for('nodejs.util.inspect.custom')](_depth, options, inspect) {
    const value = this.hasValue ? `<${this.value.length} bytes>` : '<omitted>';
    return `Entry ${inspect({ ...this, value }, options)}`;
  }
}

/** Copies the bytes, so that a retry sends the same. @type {(value: unknown, name?: string) => Buffer} */
function toBytes(value, name = 'a value') {
  if (value instanceof Uint8Array) return Buffer.from(value);
  if (typeof value !== 'string') {
    throw invalid(`${name} must be a string or a Uint8Array, not ${value?.constructor?.name ?? value}`);
  }
  if (!value.isWellFormed()) throw invalid(`${name} must be valid Unicode`);
  return Buffer.from(value);
}

/** @type {(value: unknown) => string} */
const contentTypeOf = value =>
  typeof value === 'string' ? 'text/plain;charset=utf-8' : 'application/octet-stream';

/** @type {(seconds: number | undefined, name?: string) => string | undefined} */
function duration(seconds, name = 'ttl') {
  if (seconds === undefined) return undefined;
  if (!(Number.isFinite(seconds) && seconds > 0)) {
    throw invalid(`${name} must be a positive number of seconds, not ${seconds}`);
  }
  return `${Math.ceil(seconds * 1000)}ms`;
}

/**
 * Rejects unknown options and missing values, because a guard, a condition or a TTL must not be ignored.
 * @type {<T extends object>(options: T, ...names: (keyof T & string)[]) => T}
 */
function only(options, ...names) {
  const unknown = typeof options === 'object' && options !== null
    ? Object.keys(options).find(name => !names.some(known => known === name)) : `"${options}"`;
  if (unknown) throw invalid(`the options must be an object with only ${names.join(', ')}, not ${unknown}`);
  const given = /** @type {Json} */ (options);
  const empty = NEVER_EMPTY.find(name => name in given && (given[name] ?? '') === ''
    && !(name === 'ifMatch' && given.ifMatch === undefined && given.ifAbsent));
  if (empty) {
    throw invalid(`${empty} must have a value or be omitted, not ${JSON.stringify(given[empty])}`
      + (empty === 'ifMatch' ? '; for an entry that may be absent, add ifAbsent' : ''));
  }
  return options;
}

/** @type {(parameters: Json) => string} */
const query = parameters => Object.entries(parameters).filter(([, value]) => value !== undefined)
  .map(([name, value]) => `${name}=${encodeURIComponent(toBytes(value, name).toString())}`).join('&');

/**
 * A proxy would resolve dot segments, and so reach another key. Some also merge slashes, so a leading or repeated
 * slash stays encoded.
 * @type {(key: string) => string}
 */
function encodeKey(key) {
  if (/(^|\/)\.\.?(\/|$)/.test(key)) throw invalid('a key must not have a segment . or ..');
  return encodeURIComponent(toBytes(key, 'a key').toString()).replace(/(?<!^|%2F)%2F/g, '/');
}

/** @type {(key: string, parameters?: Json) => string} */
function keyPath(key, parameters = {}) {
  if (typeof key !== 'string' || !key) throw invalid('a key must be a string that is not empty');
  return `/kv/${encodeKey(key)}?${query(parameters)}`;
}

/** @type {(parameters: Json) => string} */
const prefixPath = parameters => `/kv/?${query(parameters)}`;

exports.Entry = Entry;
exports.contentTypeOf = contentTypeOf;
exports.decompressed = decompressed;
exports.duration = duration;
exports.encodeKey = encodeKey;
exports.keyPath = keyPath;
exports.only = only;
exports.prefixPath = prefixPath;
exports.textOf = textOf;
exports.toBytes = toBytes;
