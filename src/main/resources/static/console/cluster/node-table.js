// The table of nodes.

import { bar } from '../common/bar.js';
import { element, make, redraw, tableHead } from '../common/dom.js';
import { isDown, named, statePill } from '../common/nodes.js';
import { number, sentence, size } from '../common/words.js';

export function showNodes(placement, nodes, controls) {
  const shares = new Map(placement.nodes.map(share => [share.id, share]));
  const hasZones = placement.nodes.some(share => share.zone);
  const hasControls = nodes.some(node => node.control);
  const most = Math.max(1, ...nodes.map(node => node.slots));
  const figure = (...content) => make('td', { class: 'number' }, content);
  const space = (node, field) => node.storage ? size(node.storage[field]) : '';
  showRule(placement);
  redraw(element('nodes'),
    tableHead('Node', 'State', hasControls && 'Demo', hasZones && 'Zone', 'Slots',
      ...['Fair share', 'Used', 'Reclaimable', 'Free', 'Round trip'].map(title => [title, 'number']), 'ID', 'Address', 'Version'),
    make('tbody', {}, nodes.map(node => make('tr', { 'data-key': node.id },
      make('th', { scope: 'row' }, named(node)),
      make('td', {}, statePill(node)),
      hasControls && make('td', {}, controls.buttons(node)),
      hasZones && make('td', {}, shares.get(node.id)?.zone),
      make('td', {}, make('span', { class: 'measure' }, bar(node.slots / most), make('span', {}, number(node.slots)))),
      figure(number(shares.get(node.id)?.fairSlots ?? 0)),
      figure(space(node, 'usedBytes')),
      figure(space(node, 'reclaimableBytes')),
      figure(node.storage?.full && [make('span', { class: 'pill bad' }, 'full'), ' '], space(node, 'freeBytes')),
      figure(node.self ? 'this node' : !isDown(node) && node.rttMillis !== null && `${node.rttMillis.toFixed(1)} ms`),
      make('td', {}, make('code', { class: 'id', title: node.id }, node.id)),
      make('td', {}, make('code', {}, node.address)),
      make('td', {}, node.version)))));
}

function showRule({ rule, warning, survivesZoneLoss }) {
  const how = rule === 'balanced' ? 'A slot is on the nearest nodes that have not reached their share.' : 'A slot is on the nodes nearest to it, so shares differ.';
  const zones = warning ? sentence(warning) : survivesZoneLoss ? 'Every slot survives the loss of any one zone.' : '';
  redraw(element('placement'), `Keys are grouped into slots. ${how} `, make('span', { class: warning && 'warn' }, zones));
}
