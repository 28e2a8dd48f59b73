// Shows the first bits of an ID.

import { make } from '../common/dom.js';
import { bitsOf } from './ids.js';

const GROUP = 4;

/** The first bits in groups of four, of which the leading ones are marked. */
export function bits(id, marked, shown = 12) {
  const grouped = bitsOf(id).slice(0, shown).match(/.{4}/g).join(' ');
  const end = marked === 0 ? 0 : marked + Math.floor((marked - 1) / GROUP);
  return make('code', { class: 'bits' }, marked > 0 && make('mark', {}, grouped.slice(0, end)), grouped.slice(end), '…');
}
