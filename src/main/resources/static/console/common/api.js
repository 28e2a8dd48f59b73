// The client for the HTTP API of the node that served this page. It contacts no other host.

const TOKEN = 'kadmos-token';
/** A stream that is silent for this long is dead: an idle stream gets a heartbeat at least every 20 seconds. */
const MAX_SILENCE_MS = 40000;
/** The root of the API. A proxy may serve the node below a path prefix. */
export const ROOT = new URL('../..', import.meta.url).pathname.slice(0, -1);
/** The query of a read. Without it, a browser decodes a value that has a Content-Encoding, or fails to. */
export const AS_STORED = '?keepEncoded';
let onRejected = () => {};

/** Sets the callback for a request that is rejected with 401. */
export function onUnauthenticated(callback) {
  onRejected = callback;
}

/** Sends this token from now on, or none if it is null. */
export function useToken(token) {
  if (token === null) {
    sessionStorage.removeItem(TOKEN);
  } else {
    sessionStorage.setItem(TOKEN, token);
  }
}

export function hasToken() {
  return sessionStorage.getItem(TOKEN) !== null;
}

function headers(more = {}) {
  const token = sessionStorage.getItem(TOKEN);
  return token ? { ...more, Authorization: `Bearer ${token}` } : more;
}

/**
 * The header that makes the cluster apply a write once, because a browser repeats a request whose connection breaks.
 * crypto.randomUUID exists only in a secure context.
 */
export function idempotent() {
  return { 'Idempotency-Key': crypto.getRandomValues(new Uint32Array(4)).join('-') };
}

/** Sends a request. Error responses are returned, not thrown. */
export async function send(path, options = {}) {
  const token = sessionStorage.getItem(TOKEN);
  const response = await fetch(ROOT + path, { ...options, headers: headers(options.headers), cache: 'no-store' });
  reportRejection(token, response.status);
  return response;
}

function reportRejection(token, status) {
  // A late response to a request with an earlier token says nothing about the current token.
  if (token === sessionStorage.getItem(TOKEN) && status === 401) {
    onRejected();
  }
}

/**
 * Uploads a file, or downloads a value if there is no file, and resolves to the response body as a Blob. Throws like
 * succeeded. Uses XMLHttpRequest, because fetch does not report the progress of an upload.
 *
 * @param onProgress receives the bytes transferred and the total, which is 0 if it is unknown
 */
export function transfer(path, { file, more, onProgress, signal }) {
  const token = sessionStorage.getItem(TOKEN);
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    request.open(file ? 'PUT' : 'GET', ROOT + path);
    request.responseType = 'blob';
    Object.entries(headers(more)).forEach(([name, value]) => request.setRequestHeader(name, value));
    (file ? request.upload : request).onprogress = event => onProgress(event.loaded, event.total);
    request.onerror = request.onabort = () => reject(signal.reason ?? new Error('the connection was interrupted'));
    request.onload = () => {
      reportRejection(token, request.status);
      resolve(request.status < 300 ? request.response : succeeded(new Response(request.response, { status: request.status })));
    };
    signal.throwIfAborted();
    signal.addEventListener('abort', () => request.abort());
    request.send(file);
  });
}

/**
 * Reads a response body up to a size and a time, because it may be huge or endless. Resolves to the bytes as a Blob, and
 * whether they are the whole body.
 */
export async function readAtMost(response, maxBytes, maxMillis) {
  const reader = response.body?.getReader();
  const parts = [];
  let bytes = 0, isWhole = true;
  const cut = () => {
    isWhole = false;
    return reader.cancel();
  };
  const alarm = maxMillis && setTimeout(cut, maxMillis);
  try {
    for (let part = await reader?.read(); part && !part.done; part = await reader.read()) {
      parts.push(part.value);
      bytes += part.value.length;
      if (bytes > maxBytes) {
        await cut();
      }
    }
  } finally {
    clearTimeout(alarm);
  }
  return { blob: new Blob(parts).slice(0, maxBytes), isWhole };
}

/** Fetches JSON. Throws an error with the problem's detail if the request fails, and gives up on a silent node. */
export async function get(path) {
  return (await succeeded(await send(path, { signal: AbortSignal.timeout(MAX_SILENCE_MS) }))).json();
}

/** Returns a successful response. Otherwise throws an error with the status and the problem's detail. */
export async function succeeded(response) {
  if (response.ok) {
    return response;
  }
  const problem = await response.json().catch(() => null); // a proxy may return its own error page
  throw Object.assign(new Error(problem?.detail ?? `the request failed with the status ${response.status}`), { status: response.status, isOfNode: Boolean(problem?.detail) });
}

/** The request path of a key. */
export function pathOf(key) {
  // A browser would resolve a/../b to the key b. With encoded slashes, the node receives the dots and rejects them.
  const hasDots = key.split('/').some(part => part === '.' || part === '..');
  // Some proxies merge slashes, so a leading or repeated slash is encoded too.
  return `/kv/${hasDots ? encodeURIComponent(`${key}/`) : escaped(key).replace(/(?<![^/])\//g, '%2F')}`;
}

/** Percent-encodes a key for use in a URL, keeping its slashes. */
export function escaped(key) {
  return key.split('/').map(encodeURIComponent).join('/');
}

/** The key or prefix in the URL's fragment, as in keys.html#users/ */
export function fragment() {
  const text = location.hash.slice(1);
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // typed by hand, with a percent sign that escapes nothing
  }
}

/** The write time in a version, or null if the writer had no trusted clock. The format is internal: API clients must not parse it. */
export function timeOf(version) {
  return version.endsWith('0000') ? null : new Date(parseInt(version.slice(0, 12), 16));
}

/**
 * Reads an event stream with fetch, which unlike EventSource can send a token. Returns when the stream ends, and
 * throws when the connection fails or is silent for MAX_SILENCE_MS.
 *
 * @param after the last event ID received; the stream resumes after it
 * @param signal cancels the stream
 */
export async function follow(path, { onMessage, onOpen, after, signal }) {
  const silence = new AbortController();
  let alarm;
  const heard = () => {
    clearTimeout(alarm);
    alarm = setTimeout(() => silence.abort(new Error('the event stream timed out')), MAX_SILENCE_MS);
  };
  try {
    heard();
    const response = await succeeded(await send(path, {
      headers: { Accept: 'text/event-stream', ...after && { 'Last-Event-ID': after } },
      signal: AbortSignal.any([silence.signal, ...signal ? [signal] : []]),
    }));
    onOpen();
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let text = '';
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      heard();
      const messages = (text + part.value).split('\n\n');
      text = messages.pop();
      messages.map(parse).filter(message => message.event || message.id).forEach(onMessage);
    }
  } finally {
    clearTimeout(alarm);
  }
}

function parse(message) {
  const fields = Object.fromEntries(message.split('\n').filter(line => !line.startsWith(':')).map(line => {
    const colon = line.indexOf(': ');
    return [line.slice(0, colon), line.slice(colon + 2)];
  }));
  return { id: fields.id, event: fields.event, data: fields.data ? JSON.parse(fields.data) : null };
}
