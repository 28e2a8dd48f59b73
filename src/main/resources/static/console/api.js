// The HTTP interface of the node that served this page. Nothing here speaks to any other host.

const TOKEN = 'kadmos-token';
/** A node says something every 15 seconds, if only that it is there. */
const MAX_SILENCE_MS = 40000;
/** The root of the API. A proxy may serve the node below a path prefix. */
const ROOT = new URL('..', import.meta.url).pathname.slice(0, -1);
const wanted = new Set();

/** Calls back when a request is refused for want of a token. */
export function onUnauthenticated(callback) {
  wanted.add(callback);
}

export function useToken(token) {
  sessionStorage.setItem(TOKEN, token);
}

function headers(more = {}) {
  const token = sessionStorage.getItem(TOKEN);
  return token ? { ...more, Authorization: `Bearer ${token}` } : more;
}

/** Sends a request; an answer that is no success is returned like any other. */
export async function send(path, options = {}) {
  const token = sessionStorage.getItem(TOKEN);
  const response = await fetch(ROOT + path, { ...options, headers: headers(options.headers), cache: 'no-store' });
  // A late answer to a request without the present token says nothing about that one.
  const isCurrent = token === sessionStorage.getItem(TOKEN);
  if (isCurrent && (response.status === 401 || response.status === 403)) {
    wanted.forEach(callback => callback(response.status));
  }
  return response;
}

/** Gets JSON; throws an error with the detail of the problem if there is one. */
export async function get(path) {
  return (await succeeded(await send(path))).json();
}

/** Returns an answer if it is a success; else throws an error with its status, and with the detail of its problem. */
export async function succeeded(response) {
  if (response.ok) {
    return response;
  }
  const problem = await response.json().catch(() => null); // a proxy answers with pages of its own
  throw Object.assign(new Error(problem?.detail ?? `the answer was ${response.status}`), { status: response.status });
}

/** The path of a key: slashes stay, everything else that could mean something is escaped. */
export function pathOf(key) {
  return `/kv/${escaped(key)}`;
}

/** A key as a part of an address. */
export function escaped(key) {
  return key.split('/').map(encodeURIComponent).join('/');
}

/** When a version was written, from its text; null if its writer could not tell the time. Pages of this release only may read it. */
export function timeOf(version) {
  return version.endsWith('0000') ? null : new Date(parseInt(version.slice(0, 12), 16));
}

/**
 * Follows a stream of events by fetch, which unlike EventSource can carry a token. Returns when the stream ends, and
 * throws when it breaks, or is so quiet that the node must be gone.
 *
 * @param after the id of the last message that was seen; the stream goes on behind it
 * @param signal ends the following
 */
export async function follow(path, { onMessage, onOpen, after, signal }) {
  const silence = new AbortController();
  let alarm;
  const heard = () => {
    clearTimeout(alarm);
    alarm = setTimeout(() => silence.abort(new Error('the node has gone quiet')), MAX_SILENCE_MS);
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
