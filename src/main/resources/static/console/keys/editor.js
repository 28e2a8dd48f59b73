// Opens, saves, reverts and deletes one key. Every change is conditional on the version that the user has seen.

import { confirmed } from '../common/confirm.js';
import { element } from '../common/dom.js';
import { formatJson } from '../common/json.js';
import { advice, plain } from '../common/words.js';
import { Unconfirmed, failureOfWrite } from '../common/writes.js';
import { History, writtenAt } from './history.js';
import { mayStore } from './json-check.js';
import { absent, holderOf, isLock, read, release, remove, revert, write } from './stored.js';
import { Transfer } from './transfer.js';
import { ValueForm } from './value-form.js';

export class Editor {
  /** The callbacks run when another key or none is shown, after a write or a delete, and after a release. */
  constructor(identity, onShown, onWritten, onReleased) {
    Object.assign(this, { identity, onShown, onWritten, onReleased });
    this.form = new ValueForm(identity);
    this.history = new History(identity, (stored, entry) => this.open(entry.key, '', { stored, entry }), ({ key }) => this.open(key),
      (stored, entry) => this.revert(stored, entry));
    this.downloads = new Transfer('download');
    /** Counts reads and writes, so that a late response never replaces a newer one. */
    this.turn = 0;
    this.unconfirmed = new Unconfirmed();
    /** The key from whose history the user has opened a value, and the entry of that value; or null. */
    this.origin = null;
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
  async open(key, prefix = '', origin = null) {
    if (!await this.mayLeave()) {
      return;
    }
    this.origin = origin;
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
    this.unconfirmed.forget();
    this.form.fill(stored);
    this.form.say('', '');
    if (this.origin?.entry.key === this.key) {
      this.history.showOrigin(this.origin.stored, this.origin.entry);
    } else {
      this.history.show(stored);
    }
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
      if (this.unconfirmed.has([this.form.draft, this.form.original.version]) && stored.text === this.form.draft.text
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
      const success = saved => draft.ttl === '' && saved.expiresAt ? 'Saved, with the default TTL of its prefix.' : 'Saved.';
      const request = () => this.unconfirmed.send([draft, version], once => write(draft, original, version, once));
      await this.change(draft.key, request, success, theirs => this.showConflict(theirs));
    }
  }

  showConflict(theirs) {
    this.form.showConflict(theirs, () => this.save(theirs.version), () => this.show(theirs));
  }

  async delete() {
    const { original } = this.form;
    const consequence = original.history ? 'The value stays in the history of its prefix.' : 'This cannot be undone.';
    if (await confirmed(`Delete ${plain(original.key)}?`, consequence, 'Delete')) {
      const request = () => this.unconfirmed.send([null, original.version], once => remove(original, once));
      await this.change(original.key, request, () => 'Deleted.', theirs => {
        if (this.form.isChanged) {
          this.showConflict(theirs);
        } else {
          this.show(theirs);
        }
        this.form.say('bad', 'Nothing was deleted, because the key has changed since you opened it.');
      });
    }
  }

  /** Puts an earlier value back, if the key is still as the user has seen it. */
  async revert(seen, entry) {
    const consequence = `The key gets its value of ${writtenAt(entry)}. The present value joins the history.`;
    if (await this.mayLeave() && await confirmed(`Revert ${plain(seen.key)}?`, consequence, 'Revert')) {
      const request = () => this.unconfirmed.send([entry.key, seen.version], once => revert(seen, entry, once));
      await this.change(seen.key, request, () => 'Reverted.', theirs => {
        this.show(theirs);
        this.form.say('bad', 'Nothing was reverted, because the key has changed since you opened it.');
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
        this.form.say('', '');
        if (theirs) {
          onConflict(theirs);
        } else {
          this.form.say('bad', failureOfWrite(problem));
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
