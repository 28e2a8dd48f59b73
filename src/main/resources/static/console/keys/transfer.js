// Uploads and downloads a file, with a progress bar.

import { AS_STORED, pathOf, transfer } from '../common/api.js';
import { element, make } from '../common/dom.js';
import { plain, sentence, size } from '../common/words.js';
import { MAY_BE_APPLIED, Unconfirmed, failureOfWrite, inTime } from '../common/writes.js';

/** One transfer at a time, shown in the elements whose IDs start with the given name. */
export class Transfer {
  constructor(name) {
    this.box = element(`${name}-state`);
    this.bar = this.box.querySelector('progress');
    this.text = this.box.querySelector('[role=status]');
    this.cancel = this.box.querySelector('button');
    this.running = null;
    this.unconfirmed = new Unconfirmed();
    /** The version that the last upload was to replace. */
    this.replaced = null;
    this.cancel.addEventListener('click', () => this.running?.abort());
  }

  /**
   * Stores a file.
   *
   * @param version of the value to replace, whose expiry is kept; null if the key must be absent
   */
  upload(key, file, version) {
    const headers = { 'Content-Type': file.type || 'application/octet-stream', ...version ? { 'If-Match': version } : { 'If-None-Match': '*' } };
    const request = (onProgress, cancel) => {
      this.replaced = version;
      return this.unconfirmed.send(describe(key, file), once => inTime((timeout, restart) => transfer(pathOf(key) + (version ? '?ttl=keep' : ''), {
        file,
        more: { ...once, ...headers },
        signal: AbortSignal.any([cancel, timeout]),
        onProgress: (bytes, total) => {
          restart();
          onProgress(bytes, total);
        },
      }), file.size)).then(() => file);
    };
    return this.run(key, request, 'Uploaded', (problem, isCancelled) => isCancelled ? `Cancelled. ${MAY_BE_APPLIED}`
      : problem.status === 412 ? 'Somebody else has written this key, so the file was not stored.' : failureOfWrite(problem));
  }

  /** Whether this upload has been sent without a known outcome. It must then be repeated with the same condition. */
  isUnconfirmed(key, file) {
    return this.unconfirmed.has(describe(key, file));
  }

  /** Saves a value. The generic type makes a browser save the file instead of rendering it in this origin. */
  async download(key) {
    const blob = await this.run(key, (onProgress, signal) => transfer(pathOf(key) + AS_STORED, { onProgress, signal }), 'Downloaded',
      (problem, isCancelled) => isCancelled ? 'Cancelled.' : sentence(problem.message));
    if (blob) {
      const href = URL.createObjectURL(new Blob([blob], { type: 'application/octet-stream' }));
      make('a', { href, download: key.split('/').findLast(part => part !== '') ?? 'value' }).click();
      setTimeout(() => URL.revokeObjectURL(href), 60000);
    }
  }

  /** Hides the result of the last transfer. */
  clear() {
    this.box.hidden = this.running === null;
  }

  /** Resolves to the transferred Blob, or to null after a failure. */
  async run(key, request, done, explain) {
    if (this.running) {
      return null;
    }
    this.running = new AbortController();
    this.show('', plain(key), true);
    this.bar.removeAttribute('value');
    try {
      const onProgress = (bytes, total) => {
        if (total) {
          this.bar.value = bytes / total;
        }
        this.show('', `${plain(key)}: ${size(bytes)}${total ? ` of ${size(total)}` : ''}`, true);
      };
      const blob = await request(onProgress, this.running.signal);
      this.show('good', `${done} ${plain(key)}, ${size(blob.size)}.`, false);
      return blob;
    } catch (problem) {
      this.show('bad', explain(problem, this.running.signal.aborted), false);
      return null;
    } finally {
      this.running = null;
    }
  }

  show(tone, text, isRunning) {
    this.box.hidden = false;
    this.bar.hidden = this.cancel.hidden = !isRunning;
    this.text.className = tone;
    this.text.ariaBusy = isRunning; // a screen reader announces only the result
    this.text.textContent = text;
  }
}

function describe(key, file) {
  return [key, file.name, file.size, file.lastModified];
}
