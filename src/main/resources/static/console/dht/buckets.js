// The topic "k-buckets": the routing table of any node.

import { get } from '../common/api.js';
import { make, tableHead } from '../common/dom.js';
import { isDown, named, nameOf } from '../common/nodes.js';
import { count, listed, number } from '../common/words.js';
import { bits } from './bits.js';
import { bitsOf } from './ids.js';

/** How many colours page.css has for regions. */
const COLOURS = 5;

export class Buckets {
  name = 'k-buckets';
  isLive = true;
  /** The ID of the chosen node, or null for the node that served the page. */
  owner = null;

  constructor(controls, onChoose) {
    Object.assign(this, { controls, onChoose });
  }

  ownerIn({ nodes }) {
    return nodes.find(node => node.id === this.owner) ?? nodes.find(node => node.self);
  }

  load(state) {
    const owner = this.ownerIn(state);
    return isDown(owner) ? { self: owner.id, buckets: [] } : get(`/cluster/routing-table${owner.self ? '' : `?node=${owner.id}`}`);
  }

  /** The choice of a node, which stays when its table cannot be loaded. */
  toolbar(state) {
    const owner = this.ownerIn(state);
    return make('div', { class: 'row title', 'data-key': 'toolbar' },
      make('h2', {}, make('label', { for: 'owner' }, 'Routing table of')),
      make('select', { id: 'owner', onchange: event => this.onChoose({ id: event.target.value }) },
        state.nodes.map(node => make('option', { 'data-key': node.id, value: node.id, selected: node === owner }, node.name))),
      bits(owner.id, 0), make('span', { class: 'grow' }), this.controls.buttons(owner));
  }

  view(state, { self, buckets }) {
    const { nodes, nodeOf } = state;
    const owner = nodeOf({ id: self });
    const contacts = buckets.flatMap(bucket => bucket.contacts);
    const isOwn = ({ prefix }) => bitsOf(self).startsWith(prefix);
    const others = nodes.filter(node => node.id !== self && !isDown(node));
    const sorted = buckets.toSorted((a, b) => a.prefix.length - b.prefix.length || isOwn(a) - isOwn(b))
      .map((bucket, index) => ({ ...bucket, label: letter(index), colour: index % COLOURS }));
    const row = bucket => {
      const inside = new Set([...others, ...bucket.contacts].map(node => node.id).filter(id => bitsOf(id).startsWith(bucket.prefix))).size;
      return make('tr', { 'data-key': bucket.prefix },
        make('th', { scope: 'row' },
          make('span', { class: 'region-label', 'data-colour': bucket.colour }, bucket.label),
          make('code', { class: 'bits' }, bucket.prefix ? `${bucket.prefix}…` : 'any'),
          isOwn(bucket) && make('small', {}, ' own')),
        make('td', { class: 'number' }, bucket.prefix ? `1/${number(2 ** bucket.prefix.length)}` : 'all'),
        make('td', { class: 'number' }, `${bucket.contacts.length} of ${inside}`),
        make('td', { title: bucket.replacements.length > 0 && `Replacements: ${listed(bucket.replacements.map(nameOf))}` },
          make('div', { class: 'chips' }, bucket.contacts.map(contact => make('span', { class: 'chip' }, named(nodeOf(contact), 'contact'))))));
    };
    return {
      panel: buckets.length === 0 ? make('p', { class: 'notice' }, `${owner.name} is ${owner.state}, so its routing table cannot be read.`) : [
        make('p', {}, `${owner.name} halves the ID space again and again towards its own ID, and keeps a `, make('strong', {}, 'bucket'),
          ` of at most ${state.demo ? `k = ${state.demo.k}` : 'k'} contacts for each part. `, knowledge(contacts, others)),
        make('table', { id: 'buckets', class: 'buckets' }, tableHead('IDs', ['Share', 'number'], ['Known', 'number'], 'Contacts, distant buckets first'),
          make('tbody', {}, sorted.map(row))),
        make('p', { class: 'hint' }, 'Each letter marks a sector of the circle. ',
          'Select any node in the circle or the tree to see its buckets.'),
      ],
      scene: {
        key: null,
        focus: self,
        styles: new Map([...contacts.map(contact => [contact.id, 'contact']), [self, 'origin']]),
        links: contacts.map(contact => ({ from: self, to: contact.id, style: 'knows' })),
        regions: sorted.map(({ prefix, label, colour }) => ({ prefix, label, colour, style: 'bucket' })),
        captions: { origin: owner.name, contact: 'Contact', knows: 'Keeps as a contact', bucket: 'Range of one bucket', focus: `Bits of ${owner.name}` },
      },
    };
  }
}

/** How many of the other running nodes are among the contacts. */
function knowledge(contacts, others) {
  if (others.length === 0) {
    return 'No other node is running.';
  }
  const total = `${contacts.length} of ${count(Math.max(others.length, contacts.length), 'other node')} in total.`;
  return others.every(node => contacts.some(contact => contact.id === node.id))
    ? `In a cluster this small, the buckets have room for every node: ${total}`
    : `It therefore knows few of the distant nodes, and all of the near ones: ${total}`;
}

/** A to Z, and then A1, B1 and so on. Numbers would be mistaken for nodes. */
function letter(index) {
  return String.fromCharCode(65 + index % 26) + (Math.floor(index / 26) || '');
}
