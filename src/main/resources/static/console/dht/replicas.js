// The topic "Replicas": why a key is on its nodes.

import { make, tableHead } from '../common/dom.js';
import { isDown, named, nameOf, statePill } from '../common/nodes.js';
import { count, listed } from '../common/words.js';
import { bits } from './bits.js';
import { bitsOf, nearestFirst, sharedBits, xor } from './ids.js';

/** How many nodes are listed after the last replica, for comparison. */
const RUNNERS_UP = 2;
const MOVE_SHOWN_MS = 20000;

export class Replicas {
  name = 'Replicas';
  needsKey = true;

  constructor(controls) {
    this.controls = controls;
    /** The last placement, and the recent changes of its members. */
    this.previous = null;
    this.moves = [];
  }

  view({ cluster, nodes, placement, nodeOf }) {
    this.noteMoves(placement);
    const { id, members, skipped } = placement;
    const slotBits = Math.log2(cluster.slots.total);
    const memberOf = node => members.find(each => each.id === node.id);
    const skipOf = node => skipped.find(each => each.id === node.id);
    const ranked = nearestFirst([...members.map(nodeOf), ...nodes.filter(node => !memberOf(node))], id);
    const last = ranked.findLastIndex(memberOf);
    const passed = ranked.slice(0, last + 1).filter(node => !memberOf(node));
    const styles = new Map([...passed.map(node => [node.id, 'skipped']), ...members.map(each => [each.id, 'replica'])]);
    const shared = Math.min(...members.map(each => sharedBits(each.id, id)));
    const down = members.map(nodeOf).filter(isDown);
    const isMajorityLost = members.length > 0 && 2 * down.length >= members.length;
    const role = node => memberOf(node) ? replicaRole(node, memberOf(node)) : make('span', { class: styles.has(node.id) ? 'warn' : 'muted' }, styles.has(node.id) ? 'Skipped' : 'Farther');
    return {
      panel: [
        make('h2', {}, members.length > 0 ? `The key belongs on ${listed(ranked.filter(memberOf).map(nameOf))}` : 'The key has no replicas yet'),
        isMajorityLost && lostMajority(down, members.length),
        make('p', {}, 'The distance between two IDs is their ', make('strong', {}, 'XOR'), ', read as a number. Equal bits give 0, so the more ', make('mark', {}, 'leading bits'),
          ` a node shares with the key, the nearer it is. In a tie, the rest of the XOR decides.`,
          ` ${placementRule(members.length, cluster.replicationFactor, passed.length > 0)}`),
        this.table(ranked.slice(0, last + 1 + RUNNERS_UP), id, styles, role, node => (memberOf(node) ?? skipOf(node))?.zone),
        make('ul', { class: 'notes' },
          passed.map(node => make('li', { class: 'skip-reason' }, reasonFor(node, skipOf(node), members.find(each => sharedBits(each.id, node.id) >= slotBits), slotBits))),
          this.moves.map(move => make('li', { class: 'move' }, `${nameOf(move.to)} has just replaced ${nameOf(move.from)} as a replica.`))),
        make('p', { class: 'hint' }, `Keys with the same first ${slotBits} bits form a slot, and move together. `,
          !isMajorityLost && nodes.some(node => node.control)
            && 'Stop or drain a replica, and watch the next nearest node take over.'),
      ],
      scene: {
        focus: id,
        styles,
        links: [...members.map(each => ({ from: null, to: each.id, style: 'stores' })), ...this.moves.map(move => ({ from: move.from.id, to: move.to.id, style: 'moved' }))],
        regions: shared > 0 && members.length > 0 ? [{ prefix: bitsOf(id).slice(0, shared), style: 'near' }] : [],
        captions: {
          replica: 'Replica', skipped: 'Nearer, but skipped', stores: 'Stored on', moved: 'Has just moved', ray: 'Hashes to',
          focus: 'Bits of the key', near: `IDs that share ${shared} or more bits with the key`,
        },
      },
    };
  }

  table(rows, id, styles, role, zoneOf) {
    const hasControls = rows.some(node => node.control);
    return make('table', { id: 'ranking', class: 'ranking' },
      tableHead('Nearest first', 'ID', 'XOR with the key', ['Shared bits', 'number'], 'Role', hasControls && 'Demo'),
      make('tbody', {},
        make('tr', { class: 'reference' }, make('th', { scope: 'row' }, make('span', { class: 'named' }, make('span', { class: 'badge key' }), 'the key')),
          make('td', {}, bits(id, 0)), make('td', { colspan: hasControls ? 4 : 3 })),
        rows.map(node => {
          const shared = sharedBits(node.id, id);
          return make('tr', { 'data-key': node.id, 'data-role': styles.get(node.id) },
            make('th', { scope: 'row' }, named(node, styles.get(node.id))),
            make('td', {}, bits(node.id, shared)),
            make('td', { 'data-label': 'XOR' }, bits(xor(node.id, id), shared)),
            make('td', { class: 'number', 'data-label': 'Shared' }, shared),
            make('td', {}, role(node), zoneOf(node) && make('small', { class: 'zone' }, zoneOf(node))),
            hasControls && make('td', {}, this.controls.buttons(node)));
        })));
  }

  noteMoves(placement) {
    const before = this.previous?.slot === placement.slot ? this.previous.members : null;
    const without = (members, others) => members.filter(member => !others.some(other => other.id === member.id));
    const left = before ? without(before, placement.members) : [], came = before ? without(placement.members, before) : [];
    this.moves = [...before ? this.moves.filter(move => move.until > Date.now() && !left.some(each => each.id === move.to.id)) : [],
      ...came.slice(0, left.length).map((to, index) => ({ from: left[index], to, until: Date.now() + MOVE_SHOWN_MS }))];
    this.previous = placement;
  }
}

/** A cluster with fewer nodes than its replication factor has fewer replicas. */
function placementRule(replicas, factor, hasSkipped) {
  const stored = Math.min(replicas || factor, factor);
  const rule = stored === 1 ? 'The nearest node stores the key' : `The nearest ${stored} nodes store the key`;
  return `${rule}${hasSkipped ? ', unless one must be skipped' : ''}.${stored < factor ? ` With more nodes, the key gets ${factor} replicas.` : ''}`;
}

function lostMajority(down, replicas) {
  const needed = Math.floor(replicas / 2) + 1, up = replicas - down.length;
  return make('p', { id: 'majority', class: 'notice bad', role: 'status', 'data-key': 'majority' },
    make('strong', {}, 'This key has lost its majority. '),
    `Without ${listed(down.map(nameOf))}, it has ${up} of ${count(replicas, 'replica')}, but reads and writes `,
    `need ${needed}, so they get 503. No other node can replace a replica either, because a minority may have missed `,
    `the latest write. The key is available again when ${count(needed - up, 'replica')} `,
    `${needed - up === 1 ? 'returns with its' : 'return with their'} data.`);
}

function replicaRole(node, { version }) {
  const title = version ? `Holds the version ${version}` : 'Holds no value for this key';
  return node.state === 'active' ? make('strong', { class: 'good', title }, 'Replica') : statePill(node);
}

/** @param twin a replica that is as near as the node in the bits of the slot, if there is one */
function reasonFor(node, skip, twin, slotBits) {
  if (node.state !== 'active') {
    return `${node.name} is nearer, but it is ${node.state}.`;
  }
  if (!skip && twin) {
    return `${node.name} is nearer to this key, but a slot is placed by its first ${slotBits} bits alone. In those it ties with ${nameOf(twin)}, and the lower ID wins.`;
  }
  return `${node.name} is nearer, but skipped. ${skip?.detail ?? 'The slot has not moved yet.'}`;
}
