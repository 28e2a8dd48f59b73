// Uploads and downloads a file, with a progress bar.

import { pathOf, send, transfer } from './api.js';
import { plain, size } from './words.js';

const element = id => document.getElementById(id);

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

  /** Stores a file. Resolves to whether the node confirmed the write. */
  async upload(key, file, mayReplace) {
    const more = { 'Content-Type': file.type || 'application/octet-stream', ...!mayReplace && { 'If-None-Match': '*' } };
    return await this.run(key, { file, more }, 'uploaded') !== null;
  }

  /** Saves a value. The generic type makes a browser save the file instead of rendering it in this origin. */
  async download(key, name) {
    const blob = await this.run(key, {}, 'downloaded');
    if (blob) {
      const href = URL.createObjectURL(new Blob([blob], { type: 'application/octet-stream' }));
      Object.assign(document.createElement('a'), { href, download: name }).click();
      setTimeout(() => URL.revokeObjectURL(href), 60000);
    }
  }

  async run(key, options, done) {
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
      // A browser sends the whole file before it reads the node's early 412.
      if (options.more?.['If-None-Match'] && (await send(pathOf(key), { method: 'HEAD' })).ok) {
        throw Object.assign(new Error('the key exists'), { status: 412 });
      }
      const blob = await transfer(pathOf(key), { ...options, onProgress, signal: this.running.signal });
      this.show('good', `${done} ${plain(key)}, ${size((options.file ?? blob).size)}`, false);
      return blob ?? new Blob();
    } catch (problem) {
      this.show('bad', this.running.signal.aborted ? 'cancelled'
        : problem.status === 412 ? 'the key exists: select “replace” to overwrite it' : problem.message, false);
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
