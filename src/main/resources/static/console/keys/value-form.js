// The fields in which a value is shown and edited. Values are untrusted, so they are only ever shown as text.

import { escaped, timeOf } from '../common/api.js';
import { element, make, redraw } from '../common/dom.js';
import { countdown, moment, plain, size } from '../common/words.js';
import { IN_HISTORY, holderOf, isLock } from './stored.js';

const MAX_COMPARED_CHARACTERS = 20000;
const LINE_ENDS = { '\r\n': 'CRLF line ends', '\r': 'CR line ends' };

export class ValueForm {
  constructor(identity) {
    this.identity = identity;
    /** The stored value that the fields were filled from, or null. A new key has the key null. */
    this.original = null;
    /** The content type that the user has not chosen, and that therefore follows the stored value. */
    this.inheritedType = null;
    this.isBusy = false;
    element('editor').addEventListener('input', () => this.enable());
  }

  fill(stored) {
    this.original = stored;
    element('nothing').hidden = stored !== null;
    element('editor').hidden = stored === null;
    element('conflict').hidden = true;
    if (stored === null) {
      return;
    }
    const { key, version, text } = stored;
    element('chosen').textContent = key === null ? 'New key' : plain(key);
    element('chosen').classList.toggle('mono', key !== null);
    element('name-field').hidden = key !== null;
    element('place').hidden = key === null || !this.identity.seesCluster;
    element('place').href = `./#${escaped(key ?? '')}`;
    element('facts').replaceChildren(...facts(stored));
    element('obstacle').textContent = stored.obstacle ? explainObstacle(stored) : '';
    element('value').hidden = text === null;
    element('value').value = text ?? '';
    element('type').value = stored.type;
    this.inheritedType = version === null ? null : stored.type;
    element('expiry').options[0].hidden = element('expiry').options[0].disabled = version === null;
    element('expiry').value = initialExpiry(stored);
    element('ttl').value = '';
    this.enable();
  }

  /** What the fields hold. The TTL is the query parameter, or empty for none. */
  get draft() {
    const ttl = { keep: 'keep', none: '', after: element('ttl').value.trim() }[element('expiry').value];
    return { key: this.original.key ?? element('name').value, text: element('value').value, type: element('type').value.trim(), ttl };
  }

  get isChanged() {
    const { original } = this;
    return original !== null && isText(original) && (element('value').value !== original.text
      || element('type').value !== original.type || element('expiry').value !== initialExpiry(original));
  }

  /** Locks the fields during a request, so that nothing is typed that its result would replace. */
  async whileBusy(work) {
    this.isBusy = true;
    this.enable();
    try {
      await work();
    } finally {
      this.isBusy = false;
      this.enable();
    }
  }

  enable() {
    if (this.original === null) {
      return;
    }
    const { key, version } = this.original;
    const isEditable = isText(this.original) && this.identity.may('write', key ?? undefined);
    ['settings', 'save', 'format', 'discard'].forEach(id => element(id).hidden = !isEditable);
    ['name', 'value', 'type', 'ttl'].forEach(id => element(id).readOnly = !isEditable || this.isBusy);
    element('name').required = key === null;
    element('ttl').required = element('expiry').value === 'after';
    element('ttl-field').hidden = !element('ttl').required;
    element('save').textContent = version === null ? 'Create' : 'Save';
    element('save').disabled = version !== null && !this.isChanged;
    element('discard').disabled = !this.isChanged;
    element('download').hidden = version === null;
    element('delete').textContent = isLock(this.original.type) ? 'Release' : 'Delete';
    element('delete').hidden = version === null || !this.identity.may('delete', key);
  }

  /** Shows what somebody else has made of the key, and lets the user choose between that and the draft. */
  showConflict(theirs, onOverwrite, onTakeTheirs) {
    const isGone = theirs.version === null;
    const isHeld = isLock(theirs.type);
    const title = isGone ? 'This key was deleted or has expired.' : isHeld ? 'This key is a lock, and a value in its place would block all waiters.'
      : this.original.version ? 'Somebody else has changed this value.' : 'This key already has a value.';
    const text = theirs.text?.length > MAX_COMPARED_CHARACTERS ? `${theirs.text.slice(0, MAX_COMPARED_CHARACTERS)}\n… the rest is not shown` : theirs.text;
    if (isGone && element('expiry').value === 'keep') { // there is no expiry left to keep, so the user must state one
      element('expiry').value = this.original.expiresAt ? 'after' : 'none';
      element('expiry').options[0].hidden = element('expiry').options[0].disabled = true;
      this.enable();
    }
    if (!isGone && isText(theirs) && element('type').value === this.inheritedType) {
      element('type').value = this.inheritedType = theirs.type;
    }
    element('conflict').hidden = false;
    redraw(element('conflict'),
      make('p', {}, make('strong', {}, title), ' Your text above is not saved.'),
      !isGone && [make('p', {}, 'Stored now: ', facts(theirs)), text && make('pre', { tabindex: 0 }, text)],
      make('div', { class: 'row' },
        make('button', { id: 'take-theirs', type: 'button', class: 'small', onclick: onTakeTheirs }, 'Discard mine'),
        !isHeld && make('button', { id: 'overwrite', type: 'button', class: 'small danger', onclick: onOverwrite }, isGone ? 'Create it again' : 'Overwrite with mine')));
  }

  say(tone, text) {
    element('outcome').className = tone;
    element('outcome').textContent = text;
  }
}

function explainObstacle({ obstacle, encoding, text, type }) {
  if (isLock(type)) {
    return `This value is a lock, so it cannot be edited here. It is held by ${plain(holderOf({ text }))}.`;
  }
  if (obstacle === IN_HISTORY) {
    return 'This is an earlier value in a history, so it cannot be edited. To put it back, open its key and choose Revert.';
  }
  return [`This value ${obstacle}, so it cannot be edited here.`,
    encoding && text !== null && 'It is shown decoded.',
    `You can download ${encoding ? 'its encoded bytes, or upload a decoded' : 'it, or upload a'} file in its place.`,
  ].filter(Boolean).join(' ');
}

function isText({ text, obstacle }) {
  return text !== null && !obstacle;
}

function initialExpiry({ version }) {
  return version === null ? 'none' : 'keep';
}

function facts({ key, version, bytes, type, expiresAt, lineEnd, bom, isUnread }) {
  if (version === null) {
    return key === null || isUnread ? [] : ['This key has no value.'];
  }
  const written = timeOf(version);
  return [size(bytes), type, written && ['written ', moment(written), ' ago'], expiresAt ? ['expires in ', countdown(new Date(expiresAt))] : 'no expiry',
    LINE_ENDS[lineEnd], bom && 'byte order mark'].filter(Boolean).flatMap(fact => [' · ', fact]).slice(1).flat();
}
