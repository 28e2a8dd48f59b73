// The field for the key, and how its hash is made.

import { escaped } from '../common/api.js';
import { element, make, redraw } from '../common/dom.js';
import { number } from '../common/words.js';
import { bits } from './bits.js';

const TYPING_MS = 250;
const FOLDERS = ['users', 'orders', 'photos', 'sessions'];

export function wireKeyBar(onKey) {
  let typing;
  const take = () => {
    clearTimeout(typing);
    onKey(element('key').value);
  };
  element('key').addEventListener('input', () => {
    clearTimeout(typing);
    typing = setTimeout(take, TYPING_MS);
  });
  element('key-form').addEventListener('submit', event => {
    event.preventDefault();
    take();
  });
  element('random').addEventListener('click', () => {
    element('key').value = `${FOLDERS[Math.floor(Math.random() * FOLDERS.length)]}/${Math.floor(Math.random() * 1000)}`;
    take();
  });
}

export function drawHash(placement, identity) {
  const fact = (name, ...value) => make('div', {}, make('dt', {}, name), make('dd', {}, value));
  const value = placement?.members.some(member => member.version) ? 'Open' : 'Write one';
  redraw(element('hash'), make('dl', {},
    fact('Its SHA-1 hash is its ID', make('code', { class: 'hash' }, placement?.id ?? '–')),
    fact('In binary', placement ? bits(placement.id, 0, 16) : '–'),
    fact('Slot', placement ? make('span', { title: `Epoch ${placement.epoch}` }, number(placement.slot)) : '–'),
    placement && identity.may('read', placement.key) && fact('Value', make('a', { href: `keys.html?key=${escaped(placement.key)}` }, value))));
}
