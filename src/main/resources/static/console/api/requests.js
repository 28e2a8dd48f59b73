// Sends the viewer's requests, with the console's token.

import { ROOT, idempotent, pathOf, readAtMost, send } from '../common/api.js';
import { confirmed } from '../common/confirm.js';

const MAX_SHOWN_BYTES = 1024 ** 2;
const MAX_STREAM_MS = 3000;

/** Returns a replacement for fetch. */
export function sender(operations) {
  return async (url, { method, headers, body }) => {
    const { pathname, search, searchParams } = new URL(url);
    const path = pathname.slice(ROOT.length);
    if (!path.startsWith('/')) {
      throw new Error('The key must not be "." or "..".');
    }
    const isDrastic = method === 'POST' && (path === '/cluster/drain' || searchParams.has('confirm'));
    if (isDrastic && !await confirmed(`Send POST ${path}?`, 'This request removes a node or discards data in the running cluster. It cannot be undone.', 'Send')) {
      throw new Error('The request was not sent.');
    }
    const changesAccess = method !== 'GET' && /^\/cluster\/(tokens|policies)/.test(path);
    if (changesAccess && !await confirmed(`Send ${method} ${path}?`, 'This request changes the tokens or policies of all nodes. A revocation cannot be undone.', 'Send')) {
      throw new Error('The request was not sent.');
    }
    const example = operations.find(each => each.method.toUpperCase() === method && each.operation['x-example']?.existing
      && pathOf(each.operation['x-example'].key) === path)?.operation['x-example'];
    if (example) {
      await createIfAbsent(path, example.existing);
    }
    return limited(await send(path + search, { method, headers, body }));
  };
}

/** If this write is rejected, the response to the example itself shows what the token or the key lacks. */
function createIfAbsent(path, { contentType, text }) {
  return send(`${path}?ttl=1h`, { method: 'PUT', headers: { ...idempotent(), 'Content-Type': contentType, 'If-None-Match': '*' }, body: text });
}

/** The viewer waits for a whole body, but an event stream never ends. A part is shown as text, never offered as a file. */
async function limited(response) {
  const isStream = response.headers.get('Content-Type')?.startsWith('text/event-stream');
  const { blob, isWhole } = await readAtMost(response, MAX_SHOWN_BYTES, isStream && MAX_STREAM_MS);
  const headers = new Headers(response.headers);
  if (!isWhole && !isStream) {
    headers.set('Content-Type', 'text/plain');
  }
  const body = isWhole ? blob : new Blob([blob, `\n… This page shows only the first ${isStream ? '3 seconds' : 'MiB'}. Use curl for the rest.`]);
  return new Response(body.size ? body : null, { status: response.status, headers });
}
