// The Keys page: a list of keys, the editor of one key, and live changes. Its URL is keys.html?key=KEY#PREFIX.

import { escaped, fragment, pathOf } from '../common/api.js';
import { element, make, redraw } from '../common/dom.js';
import { openPage } from '../common/shell.js';
import { plain } from '../common/words.js';
import { Changes } from './changes.js';
import { Editor } from './editor.js';
import { KeyList } from './key-list.js';
import { wireUpload } from './upload.js';

const SETTLING_MS = 500;

let editor, list, changes;
/** What is being watched: 'list', 'key' or null. */
let watched = null;
let refreshing = null, isValueOld = false;

/** Schedules a reload. A burst of changes causes only one. */
function refreshSoon(isOld) {
  isValueOld ||= isOld;
  refreshing ??= setTimeout(() => {
    refreshing = null;
    list.reload();
    if (isValueOld) {
      isValueOld = false;
      editor.refresh();
    }
  }, SETTLING_MS);
}

/** Makes the URL, the marked row and the subscription match the current prefix and key. */
function align() {
  const { key } = editor, { prefix } = list;
  history.replaceState(null, '', `keys.html${key === null ? '' : `?key=${escaped(key)}`}${prefix && `#${escaped(prefix)}`}`);
  list.mark(key);
  element('follow-key').disabled = key === null;
  watched = watched === 'key' && key === null ? null : watched;
  ['list', 'key'].forEach(each => element(`follow-${each}`).setAttribute('aria-pressed', each === watched));
  if (watched === 'list') {
    changes.follow(`/kv/?${new URLSearchParams({ prefix })}&follow`, prefix ? `Watching the keys that begin with ${plain(prefix)}` : 'Watching all keys.');
  } else if (watched === 'key') {
    changes.follow(`${pathOf(key)}?follow`, `Watching ${plain(key)}`);
  } else {
    changes.stop();
  }
}

function showScope(identity) {
  const prefixes = identity.prefixes('read');
  const links = prefixes.flatMap(prefix => [', ', make('a', { class: 'mono', href: `#${escaped(prefix)}` }, plain(prefix))]).slice(1);
  redraw(element('scope'), prefixes.includes('') ? 'Browse, create and edit values. Slashes in a key group it into folders.'
    : prefixes.length === 0 ? 'Your token may write keys, but not read them.' : ['Your token may read the keys under ', links]);
  element('actions').hidden = !identity.may('write');
}

/** A token with one prefix starts in that prefix. */
function home(identity) {
  const prefixes = identity.prefixes('read');
  return prefixes.length === 1 ? prefixes[0] : '';
}

function wire() {
  wireUpload(() => editor.key, () => list.prefix, key => refreshSoon(key === editor.key));
  element('create').addEventListener('click', () => editor.open(null, list.prefix));
  element('open-key').addEventListener('submit', event => {
    event.preventDefault();
    editor.open(element('open-name').value);
  });
  element('reload').addEventListener('click', () => {
    list.reload();
    editor.refresh();
  });
  ['list', 'key'].forEach(each => element(`follow-${each}`).addEventListener('click', () => {
    watched = watched === each ? null : each;
    align();
  }));
  addEventListener('expired', () => refreshSoon(true));
  // Unlike hashchange, this event also comes if the two URLs differ in their key.
  addEventListener('popstate', () => {
    const key = new URLSearchParams(location.search).get('key');
    list.open(fragment());
    if (key !== editor.key) {
      key === null ? editor.close() : editor.open(key);
    }
  });
}

openPage('Keys', identity => {
  const key = new URLSearchParams(location.search).get('key');
  const choose = chosen => editor.open(chosen);
  editor = new Editor(identity, align, () => list.reload(), () => refreshSoon(true));
  list = new KeyList(choose, align);
  changes = new Changes(changed => refreshSoon(changed === editor.key), () => refreshSoon(true), choose);
  showScope(identity);
  wire();
  list.open(fragment() || key?.slice(0, key.lastIndexOf('/') + 1) || home(identity));
  if (key) {
    choose(key);
  }
});
