// The editor of one value. It keeps what the user did not change, and replaces only the version that it has shown.

import { pathOf, readStored, send, skipIfLarge } from './api.js';
import { make } from './page.js';
import { size, textOf } from './words.js';

const ABSENT = { version: null, type: 'text/plain;charset=UTF-8', lineEnd: '\n' };

const element = id => document.getElementById(id);

export class Editor {
  constructor(onResponse) {
    this.onResponse = onResponse;
    /** The value that was last read or written, with its key. */
    this.loaded = ABSENT;
    element('value-form').addEventListener('submit', event => {
      event.preventDefault();
      this.exchange('PUT', this.put);
    });
    element('get').addEventListener('click', () => this.exchange('GET', this.get));
    element('delete').addEventListener('click', () => this.exchange('DELETE', this.delete));
  }

  async get(key) {
    const response = await readStored(key);
    if (!response.ok) {
      this.loaded = response.status === 404 ? ABSENT : this.loaded;
      return { response };
    }
    const { headers } = response;
    const type = headers.get('Content-Type');
    const isLarge = skipIfLarge(response) > 0;
    const text = isLarge ? null : textOf(await response.arrayBuffer());
    const lineEnd = text?.match(/\r\n?/)?.[0] ?? '\n'; // a text area turns every line end into \n
    const obstacle = isLarge ? 'is too large' : obstacleOf(text, lineEnd, headers);
    element('value').value = text ?? '';
    this.remember({ key, type, lineEnd, obstacle }, headers);
    return { response, text: obstacle ? refusal(obstacle) : `${size(new Blob([text]).size)}, ${type}` };
  }

  async put(key, loaded) {
    if (loaded.obstacle) {
      return { text: refusal(loaded.obstacle) };
    }
    const typed = element('ttl').value.trim();
    const ttl = typed && typed === loaded.shownTtl ? `${Math.max(1, loaded.expiry - Date.now())}ms` : typed;
    const response = await send(pathOf(key) + (ttl && `?ttl=${encodeURIComponent(ttl)}`), {
      method: 'PUT',
      body: element('value').value.replaceAll('\n', loaded.lineEnd),
      headers: { 'Content-Type': loaded.type, ...loaded.version ? { 'If-Match': loaded.version } : { 'If-None-Match': '*' } },
    });
    if (response.ok) {
      this.remember({ ...loaded, key }, response.headers);
    }
    return written(response, loaded);
  }

  async delete(key, loaded) {
    const response = await send(pathOf(key), { method: 'DELETE', headers: loaded.version ? { 'If-Match': loaded.version } : {} });
    if (response.ok) {
      this.loaded = ABSENT;
    }
    return written(response, loaded);
  }

  /** Shows the remaining TTL, by the node's clock because the browser's may differ. */
  remember(value, headers) {
    const end = headers.get('Kadmos-Expires-At');
    const remaining = Date.parse(end) - (Date.parse(headers.get('Date')) || Date.now());
    const shownTtl = end ? `${Math.max(1, Math.floor(remaining / 1000))}s` : '';
    element('ttl').value = shownTtl;
    this.loaded = { ...value, version: headers.get('Kadmos-Version'), expiry: Date.now() + remaining, shownTtl };
  }

  /** Another key must not inherit the TTL of the loaded value. */
  keyChanged() {
    if (element('ttl').value === this.loaded.shownTtl) {
      element('ttl').value = '';
    }
    this.loaded = ABSENT;
  }

  async exchange(method, action) {
    const key = element('key').value;
    if (!key) {
      element('key').focus();
      return;
    }
    const began = performance.now();
    const fail = text => element('answer').replaceChildren(make('span', { className: 'bad' }, text));
    try {
      const { response, text } = await action.call(this, key, this.loaded.key === key ? this.loaded : ABSENT);
      if (!response) {
        fail(text);
        return;
      }
      const detail = text ?? (await response.json().catch(() => null))?.detail ?? 'error from a proxy';
      element('answer').replaceChildren(
        make('strong', { className: response.ok ? 'good' : response.status === 404 ? 'warn' : 'bad' }, `${method} ${response.status}`),
        `  ${detail}, ${Math.round(performance.now() - began)} ms  `, make('code', {}, response.headers.get('ETag') ?? ''));
      this.onResponse();
    } catch (problem) {
      fail(`no response: ${problem.message}`);
    }
  }
}

/** Why writing the text back would change more than the user did, or null. */
function obstacleOf(text, lineEnd, headers) {
  const type = headers.get('Content-Type');
  if (text === null || /charset=(?!"?(utf-?8|us-ascii))/i.test(type)) {
    return 'is not UTF-8 text';
  }
  if (headers.has('Content-Encoding')) {
    return 'has a Content-Encoding';
  }
  if (type.endsWith(';kadmos-lock=1')) {
    return 'is a lock';
  }
  return text.replace(/\r\n?|\n/g, lineEnd) === text ? null : 'has mixed line ends';
}

function refusal(obstacle) {
  return `this value ${obstacle} and cannot be edited here: download or replace it on the keys page`;
}

function written(response, loaded) {
  if (response.status === 412) {
    return { response, text: `${loaded.version ? 'the value has changed' : 'the key exists'}: press Get to load the current value first` };
  }
  return { response, text: response.ok ? `on ${response.headers.get('Kadmos-Replicas')} replicas` : null };
}
