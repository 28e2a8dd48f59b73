// Shows the value of the selected key. Values are untrusted, so they are shown as text and never as HTML.

import { escaped, pathOf, readStored, send, skipIfLarge, succeeded, timeOf } from './api.js';
import { History } from './history.js';
import { Transfer } from './transfer.js';
import { advice, moment, plain, size, textOf } from './words.js';

const MAX_SHOWN = 20000;

const element = id => document.getElementById(id);

export class ValueView {
  constructor(onDeleted, choose) {
    this.history = new History(choose);
    this.historyFolder = null;
    this.key = null;
    this.requestId = 0;
    this.isLarge = false;
    this.version = null;
    element('delete').addEventListener('click', () => this.delete().then(onDeleted));
    const downloads = new Transfer('download');
    element('download').addEventListener('click', event => {
      if (this.isLarge) {
        event.preventDefault();
        downloads.download(this.key, this.fileName());
      }
    });
  }

  open(key) {
    this.key = key;
    this.clear();
    element('chosen').textContent = plain(key);
    element('place').href = `./#${escaped(key)}`;
    this.read();
    element('value-section').scrollIntoView({ block: 'nearest' }); // on a phone it is below the list
  }

  /** Reads the value of the selected key, if any. Discards the response if a newer request has started. */
  async read() {
    if (this.key === null) {
      return;
    }
    const requestId = ++this.requestId;
    try {
      const response = await readStored(this.key);
      if (requestId === this.requestId) {
        this.historyFolder = response.headers.get('Kadmos-History');
        this.history.show(this.key, this.historyFolder);
      }
      await succeeded(response);
      const largeSize = skipIfLarge(response);
      const bytes = largeSize ? null : await response.arrayBuffer();
      if (requestId === this.requestId) {
        this.show(response.headers, bytes, largeSize);
      }
    } catch (problem) {
      if (requestId === this.requestId) {
        this.clear();
        // A browser also reports a network error if a value does not match its Content-Encoding.
        this.note('bad', problem.status ? advice(problem) : `${advice(problem)}; or read the value with curl`);
      }
    }
  }

  /** Deletes the version that is shown, after a confirmation. */
  async delete() {
    const { key, version } = this;
    if (!confirm(`Delete ${plain(key)}? ${this.historyFolder ? 'Its prefix keeps a history.' : 'This cannot be undone.'}`)) {
      return;
    }
    try {
      await succeeded(await send(pathOf(key), { method: 'DELETE', headers: { 'If-Match': version } }));
      if (key === this.key) {
        this.clear();
        this.note('', 'deleted');
        this.history.show(key, this.historyFolder);
      }
    } catch (problem) {
      this.note('bad', `deleting ${plain(key)} failed: ${problem.status === 412 ? 'the value has changed; reload it first' : advice(problem)}`);
    }
  }

  clear() {
    this.offer(null, false);
    element('chosen-value').textContent = '';
    element('delete').disabled = true;
  }

  /** Shows a value, or only its metadata if it is large and bytes is null. */
  show(headers, bytes, largeSize) {
    const text = bytes && textOf(bytes);
    const written = timeOf(headers.get('Kadmos-Version')), end = headers.get('Kadmos-Expires-At');
    this.note('', `${size(bytes?.byteLength ?? largeSize)}, ${headers.get('Content-Type')}`, ...written ? [', ', moment(written), ' old'] : [],
      ...end ? [', expires in ', moment(new Date(end))] : []);
    element('chosen-value').textContent = text === null ? `This value is ${bytes ? 'binary' : 'large'}. Download it to view it.`
      : text.length > MAX_SHOWN ? `${text.slice(0, MAX_SHOWN)}\n… download it to see the rest` : text;
    this.offer(bytes, !bytes);
    this.version = headers.get('Kadmos-Version');
    element('delete').disabled = false;
  }

  /** Offers bytes as a download. The generic type makes a browser save the file instead of rendering it in this origin. */
  offer(bytes, isLarge) {
    this.isLarge = isLarge;
    const link = element('download');
    URL.revokeObjectURL(link.href);
    if (bytes) {
      link.href = URL.createObjectURL(new Blob([bytes], { type: 'application/octet-stream' }));
      link.download = this.fileName();
    } else if (isLarge) {
      link.href = '#'; // a click fetches the value, because a plain link cannot send the token
    } else {
      link.removeAttribute('href');
    }
  }

  fileName() {
    return this.key.split('/').findLast(part => part !== '') ?? 'value';
  }

  note(tone, ...parts) {
    element('chosen-note').className = `hint ${tone}`;
    element('chosen-note').replaceChildren(...parts);
  }
}
