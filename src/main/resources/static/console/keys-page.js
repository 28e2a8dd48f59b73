// The keys page: a key browser, the value of the selected key, and live changes.

import { escaped, pathOf } from './api.js';
import { Changes } from './changes.js';
import { KeyList } from './key-list.js';
import { wireAccess } from './page.js';
import { wireTheme } from './theme.js';
import { Transfer } from './transfer.js';
import { ValueView } from './value-view.js';
import { plain } from './words.js';

const SETTLING_MS = 500;

const element = id => document.getElementById(id);
const value = new ValueView(() => list.reload(), key => {
  choose(key);
  list.reload();
});
const list = new KeyList(choose, follow);
const changes = new Changes(key => refreshSoon(key === value.key), () => refreshSoon(true), choose);
const uploads = new Transfer('upload');
/** What is being watched: 'list', 'key' or null. */
let followed = null;
let refreshing = null, isValueOld = false;

/** Schedules a reload. A burst of changes causes only one. */
function refreshSoon(isOld) {
  isValueOld ||= isOld;
  refreshing ??= setTimeout(() => {
    refreshing = null;
    list.reload();
    if (isValueOld) {
      isValueOld = false;
      value.read();
    }
  }, SETTLING_MS);
}

function choose(key) {
  value.open(key);
  list.mark(key);
  element('follow-key').disabled = false;
  follow();
}

function reload() {
  list.reload();
  value.read();
}

/** Updates the subscription to match the current prefix or selected key. */
function follow() {
  ['list', 'key'].forEach(each => element(`follow-${each}`).setAttribute('aria-pressed', each === followed));
  switch (followed) {
    case 'list':
      changes.follow(`/kv/?${new URLSearchParams({ prefix: list.prefix })}&follow`, list.prefix ? `keys that begin with ${plain(list.prefix)}` : 'all keys');
      break;
    case 'key':
      changes.follow(`${pathOf(value.key)}?follow`, plain(value.key));
      break;
    default:
      changes.stop();
  }
}

/** The prefix in the URL fragment: …/keys.html#users/ */
function named() {
  const fragment = location.hash.slice(1);
  try {
    return decodeURIComponent(fragment);
  } catch {
    return fragment; // typed by hand, with a percent sign that escapes nothing
  }
}

wireTheme(element('theme'));
wireAccess(() => {
  reload();
  changes.stop();
  follow();
});
element('upload-file').addEventListener('change', event => {
  element('upload-key').value = list.prefix + (event.target.files[0]?.name ?? '');
});
element('upload').addEventListener('submit', async event => {
  event.preventDefault();
  const key = element('upload-key').value;
  if (await uploads.upload(key, element('upload-file').files[0], element('upload-replace').checked)) {
    refreshSoon(key === value.key);
  }
});
element('open-key').addEventListener('submit', event => {
  event.preventDefault();
  choose(element('open-name').value);
});
element('reload').addEventListener('click', reload);
['list', 'key'].forEach(each => element(`follow-${each}`).addEventListener('click', () => {
  followed = followed === each ? null : each;
  follow();
}));
addEventListener('hashchange', () => list.open(named()));
element('prefix').addEventListener('input', () => history.replaceState(null, '', `#${escaped(list.prefix)}`));
list.open(named());
