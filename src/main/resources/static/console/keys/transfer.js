// Uploads and downloads a file, with a progress bar.

import { AS_STORED, idempotent, pathOf, transfer } from '../common/api.js';
import { element, make } from '../common/dom.js';
import { plain, sentence, size } from '../common/words.js';

/** One transfer at a time, shown in the elements whose IDs start with the given name. */
export class Transfer {
  constructor(name) {
    this.box = element(`${name}-state`);
    this.bar = this.box.querySelector('progress');
    this.text = this.box.querySelector('[role=status]');
    this.cancel = this.box.querySelector('button');
    this.running = null;
    this.cancel.addEventListener('click', () => this.running?.abort());
  }

  /**
   * Stores a file. Resolves to whether the node confirmed the write.
   *
   * @param version of the value to replace, whose expiry is kept; null if the key must be absent
   */
  async upload(key, file, version) {
    const more = { ...idempotent(), 'Content-Type': file.type || 'application/octet-stream', ...version ? { 'If-Match': version } : { 'If-None-Match': '*' } };
    return await this.run(key, version ? '?ttl=keep' : '', { file, more }, 'Uploaded') !== null;
  }

  /** Saves a value. The generic type makes a browser save the file instead of rendering it in this origin. */
  async download(key) {
    const blob = await this.run(key, AS_STORED, {}, 'Downloaded');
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

  async run(key, query, options, done) {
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
      const blob = await transfer(pathOf(key) + query, { ...options, onProgress, signal: this.running.signal });
      this.show('good', `${done} ${plain(key)}, ${size((options.file ?? blob).size)}.`, false);
      return blob ?? new Blob();
    } catch (problem) {
      this.show('bad', this.running.signal.aborted ? 'Cancelled.'
        : problem.status === 412 ? 'Somebody else has written this key, so the file was not stored.' : sentence(problem.message), false);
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
