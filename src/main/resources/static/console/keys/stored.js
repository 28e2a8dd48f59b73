// Reads and writes a value so that an edit changes nothing but what the user has typed.

import { AS_STORED, idempotent, pathOf, readAtMost, succeeded } from '../common/api.js';
import { sendInTime } from '../common/writes.js';

const MAX_LOADED_BYTES = 1024 ** 2;
const MAX_RELEASE_ATTEMPTS = 10;
/** How a history policy names the copy of a value. */
const COPY_NAME = /\/\d{8}T\d{6}\.\d{3}Z-[0-9a-f]{32}$/;
export const IN_HISTORY = 'is in a history';
const BOM = '\ufeff';
/** Control characters that indicate binary data. Tabs and line breaks are allowed. */
const BINARY = /[\u0000-\u0008\u000e-\u001a\u001c-\u001f]/;

/** The state of a key without a value. Its version is null. */
export function absent(key, history = null) {
  return { key, history, version: null, text: '', type: 'text/plain;charset=UTF-8', bom: '', lineEnd: '\n', obstacle: null };
}

/**
 * Reads a key. The result's text is as a text area holds it, and bom and lineEnd restore the stored bytes from it. If
 * they cannot, obstacle says why. The text is null if it cannot even be shown.
 */
export async function read(key) {
  try {
    return await request(key, 'GET', contentOf);
  } catch (problem) {
    if (problem.status < 500) {
      throw problem;
    }
    // The headers may still be readable, and their version is all that a delete needs.
    const obstacle = `could not be read (${problem.status ? problem.message : 'the connection was interrupted'})`;
    return request(key, 'HEAD', () => ({ text: null, obstacle, isUnread: true })).catch(() => Promise.reject(problem));
  }
}

async function request(key, method, readContent) {
  // A browser requests no compression for a range, so a proxy changes neither the length nor the encoding. The
  // condition never holds, so the node sends the whole value.
  const headers = { Range: 'bytes=0-', 'If-Range': '"none"' };
  const response = await sendInTime(pathOf(key) + AS_STORED, { method, headers });
  const header = name => response.headers.get(name);
  if (response.status === 404) {
    return absent(key, header('Kadmos-History'));
  }
  await succeeded(response);
  const facts = {
    ...absent(key, header('Kadmos-History')),
    version: header('Kadmos-Version'),
    type: header('Content-Type') ?? '',
    encoding: header('Kadmos-Content-Encoding'),
    expiresAt: header('Kadmos-Expires-At'),
    bytes: Number(header('Content-Length')),
  };
  return { ...facts, ...await readContent(response, facts) };
}

async function contentOf(response, facts) {
  const { blob, isWhole } = await readAtMost(response, MAX_LOADED_BYTES);
  const bytes = facts.bytes || blob.size;
  if (facts.encoding) {
    const text = isWhole ? await decompressedText(blob, facts.encoding) : null;
    return { bytes, text, obstacle: `has the Content-Encoding ${facts.encoding}` };
  }
  const content = isWhole ? decode(await blob.arrayBuffer(), facts) : { text: null, obstacle: 'is larger than 1 MiB' };
  return { bytes, ...content };
}

/** The text in an encoded value, or null if there is none of at most MAX_LOADED_BYTES. */
async function decompressedText(encoded, encoding) {
  try {
    const stream = encoded.stream().pipeThrough(new DecompressionStream(encoding.toLowerCase()));
    const { blob, isWhole } = await readAtMost(new Response(stream), MAX_LOADED_BYTES);
    return isWhole ? textOf(await blob.arrayBuffer()) : null;
  } catch {
    return null; // the browser does not know the encoding, or the bytes do not match it
  }
}

function decode(buffer, { key, type }) {
  const stored = textOf(buffer);
  if (stored === null) {
    return { text: null, obstacle: 'is not UTF-8 text' };
  }
  const bom = stored.startsWith(BOM) ? BOM : '';
  const lineEnd = stored.match(/\r\n?/)?.[0] ?? '\n';
  const text = stored.slice(bom.length).replace(/\r\n?/g, '\n');
  const [, obstacle = null] = [
    [/charset=(?!"?(utf-?8|us-ascii))/i.test(type), 'is not UTF-8 text'],
    [isLock(type), 'is a lock'],
    [COPY_NAME.test(key), IN_HISTORY],
    [encode(text, { bom, lineEnd }) !== stored, 'has mixed line ends'],
  ].find(([applies]) => applies) ?? [];
  return { text, bom, lineEnd, obstacle };
}

function textOf(buffer) {
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(buffer);
    return BINARY.test(text) ? null : text;
  } catch {
    return null; // not UTF-8
  }
}

function encode(text, { bom, lineEnd }) {
  return bom + text.replaceAll('\n', lineEnd);
}

/**
 * Writes a draft, with the byte order mark and line ends of the value that it was made from. Throws an error with the
 * status 412 unless the key still has the given version, or is still absent if that is null.
 *
 * @param once the header from idempotent, which must be the same when the write is repeated
 */
export async function write({ key, text, type, ttl }, original, version, once) {
  await succeeded(await sendInTime(pathOf(key) + (ttl && `?ttl=${encodeURIComponent(ttl)}`), {
    method: 'PUT',
    body: new Blob([encode(text, original)]),
    headers: { ...once, ...type && { 'Content-Type': type }, ...version ? { 'If-Match': version } : { 'If-None-Match': '*' } },
  }));
}

/** Puts an earlier value back. Throws an error with the status 412 unless the key is still as it was read. */
export async function revert({ key, version }, entry, once) {
  await succeeded(await sendInTime(pathOf(entry.key) + (version ? `?replaces=${version}` : ''), {
    method: 'COPY',
    headers: { ...once, Destination: pathOf(key), ...!version && { Overwrite: 'F' } },
  }, 2 * entry.bytes));
}

/** Deletes a value. Throws an error with the status 412 if the key has another version by now. */
export async function remove({ key, version }, once = idempotent()) {
  await succeeded(await sendInTime(pathOf(key), { method: 'DELETE', headers: { ...once, 'If-Match': version } }));
}

export function isLock(contentType) {
  return contentType.endsWith(';kadmos-lock=1');
}

/** The body of a lock for display, which names its holder. */
export function holderOf({ text }) {
  return text === null ? 'a holder whose name is not text' : text.replace(/^(.{300}).+/su, '$1…');
}

/**
 * Deletes a lock, also if it has been renewed since it was read. Throws an error with the status 412 if it has ended.
 * A release with the lease would not do, because the holder's own release would then succeed, and hide the loss.
 */
export async function release(lock) {
  for (let seen = lock, attempts = 1; ; attempts++) {
    try {
      return await remove(seen);
    } catch (problem) {
      seen = problem.status === 412 && attempts < MAX_RELEASE_ATTEMPTS && await read(lock.key);
      // The content type has the lease. A lock without a lease is known by its body.
      const hasLease = lock.type.includes(';kadmos-lease=');
      if (seen.type !== lock.type || !hasLease && (lock.text === null || seen.text !== lock.text)) {
        throw problem;
      }
    }
  }
}
