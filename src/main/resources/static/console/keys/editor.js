// Opens, saves and deletes one key. Every change is conditional on the version that the user has seen.

import { idempotent } from '../common/api.js';
import { confirmed } from '../common/confirm.js';
import { element } from '../common/dom.js';
import { formatJson } from '../common/json.js';
import { advice, plain } from '../common/words.js';
import { History } from './history.js';
import { mayStore } from './json-check.js';
import { absent, holderOf, isLock, read, release, remove, write } from './stored.js';
import { Transfer } from './transfer.js';
import { ValueForm } from './value-form.js';

export class Editor {
  /** The callbacks run when another key or none is shown, after a write or a delete, and after a release. */
  constructor(identity, onShown, onWritten, onReleased) {
    Object.assign(this, { identity, onShown, onWritten, onReleased });
    this.form = new ValueForm(identity);
    this.history = new History(identity, key => this.open(key), () => this.refresh().then(onWritten));
    this.downloads = new Transfer('download');
    /** Counts reads and writes, so that a late response never replaces a newer one. */
    this.turn = 0;
    /** The last save or delete, unless its outcome is known. */
    this.unconfirmed = null;
    element('editor').addEventListener('submit', event => {
      event.preventDefault();
      this.save(this.form.original.version);
    });
    element('discard').addEventListener('click', () => this.open(this.key, element('name').value));
    element('close').addEventListener('click', () => this.close());
    element('format').addEventListener('click', () => this.format());
    element('delete').addEventListener('click', () => isLock(this.form.original.type) ? this.release() : this.delete());
    element('download').addEventListener('click', () => this.downloads.download(this.key).then(() => this.refresh()).then(onWritten));
    addEventListener('beforeunload', event => this.form.isChanged && event.preventDefault());
  }

  get key() {
    return this.form.original?.key ?? null;
  }

  /** Shows a key, or the empty form for a new key if it is null. */
  async open(key, prefix = '') {
    if (!await this.mayLeave()) {
      return;
    }
    this.downloads.clear();
    if (key === null) {
      this.show(absent(null));
      element('name').value = prefix;
      element('name').focus();
    } else {
      this.show(unread(key));
      element('chosen').focus();
      await this.refresh();
    }
  }

  async close() {
    if (await this.mayLeave()) {
      this.show(null);
      element('open-name').focus();
    }
  }

  async mayLeave() {
    return !this.form.isBusy && (!this.form.isChanged || await confirmed('Discard your changes?', 'The value that you have edited is not saved.', 'Discard'));
  }

  show(stored) {
    this.turn++;
    this.unconfirmed = null;
    this.form.fill(stored);
    this.form.say('', '');
    this.history.show(this.key, stored?.history);
    this.onShown();
  }

  /** Reads the key again. A new value replaces the fields only if the user has not changed them. */
  async refresh() {
    if (this.key === null || this.form.isBusy) {
      return;
    }
    const turn = ++this.turn;
    try {
      const stored = await read(this.key);
      if (turn !== this.turn || stored.version === this.form.original.version && !this.form.original.isUnread) {
        return;
      }
      if (this.unconfirmed?.what === JSON.stringify([this.form.draft, this.form.original.version]) && stored.text === this.form.draft.text
        && stored.type === this.form.draft.type) {
        this.show(stored);
        this.form.say('good', 'Saved.');
      } else if (this.form.isChanged) {
        this.showConflict(stored);
      } else {
        this.show(stored);
      }
    } catch (problem) {
      if (turn === this.turn) {
        this.form.say('bad', `Reading the key failed. ${advice(problem)}`);
      }
    }
  }

  /** Writes the draft if the key has this version, or is absent if that is null. */
  async save(version) {
    const { draft, original } = this.form;
    if (!/^[ -~]*$/.test(draft.type)) {
      this.form.say('bad', 'The content type must consist of printable ASCII characters.');
      return;
    }
    if (element('ttl').required && !draft.ttl) {
      this.form.say('bad', 'The TTL must be a duration, such as 10m. Otherwise choose “Default”.');
      return;
    }
    if (await mayStore(draft.type, draft.text)) {
      const once = this.idempotencyOf(draft, version);
      const success = saved => draft.ttl === '' && saved.expiresAt ? 'Saved, with the default TTL of its prefix.' : 'Saved.';
      await this.change(draft.key, () => write(draft, original, version, once), success, theirs => this.showConflict(theirs));
    }
  }

  showConflict(theirs) {
    this.form.showConflict(theirs, () => this.save(theirs.version), () => this.show(theirs));
  }

  async delete() {
    const { original } = this.form;
    const consequence = original.history ? 'The value stays in the history of its prefix.' : 'This cannot be undone.';
    if (await confirmed(`Delete ${plain(original.key)}?`, consequence, 'Delete')) {
      const once = this.idempotencyOf(null, original.version);
      await this.change(original.key, () => remove(original, once), () => 'Deleted.', theirs => {
        if (this.form.isChanged) {
          this.showConflict(theirs);
        } else {
          this.show(theirs);
        }
        this.form.say('bad', 'Nothing was deleted, because the key has changed since you opened it.');
      });
    }
  }

  async release() {
    const { original } = this.form;
    const consequence = `It is held by ${plain(holderOf(original))}. The next waiter gets the lock at once, while this holder may go on working until it notices the loss.`;
    if (await confirmed(`Release the lock ${plain(original.key)}?`, consequence, 'Release')) {
      await this.change(original.key, () => release(original), () => 'Released.', theirs => {
        this.show(theirs);
        this.form.say('bad', 'Nothing was released, because the lock has ended or changed since you opened it.');
      });
      this.onReleased(); // a waiter may be about to get the lock
    }
  }

  /** The header for a save, or for a delete if the draft is null. It stays the same while the outcome is unknown. */
  idempotencyOf(draft, version) {
    const what = JSON.stringify([draft, version]);
    this.unconfirmed = this.unconfirmed?.what === what ? this.unconfirmed : { what, once: idempotent() };
    return this.unconfirmed.once;
  }

  /** Sends a conditional request, and then shows the key as it is. After a failure the fields keep the draft. */
  async change(key, request, success, onConflict) {
    if (this.form.isBusy) {
      return;
    }
    this.turn++;
    this.downloads.clear();
    this.form.say('', 'Waiting for the node…');
    await this.form.whileBusy(async () => {
      try {
        await request();
        this.show(await read(key).catch(() => unread(key))); // a token may be allowed to write, but not to read
        this.form.say('good', success(this.form.original));
        element('chosen').focus();
      } catch (problem) {
        const theirs = problem.status === 412 && await read(key).catch(() => null);
        const isRefused = problem.status < 500;
        if (isRefused) {
          this.unconfirmed = null;
        }
        this.form.say('', '');
        if (theirs) {
          onConflict(theirs);
        } else {
          this.form.say('bad', advice(problem) + (problem.status ? '' : ' The change may have been applied. Repeat it to find out.'));
        }
      }
    });
    this.onWritten();
  }

  format() {
    try {
      element('value').value = formatJson(element('value').value);
      this.form.say('', '');
      this.form.enable();
    } catch (problem) {
      this.form.say('bad', `The value is not JSON: ${problem.message}`);
    }
  }
}

/** A key whose value is not known, and must therefore not be edited. */
function unread(key) {
  return { ...absent(key), text: null, isUnread: true };
}
