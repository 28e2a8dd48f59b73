// The marks that the circle and the tree have in common, and the legend of all marks.
//
// Both draw a scene, which a topic of the page provides:
//   key      the ID and the name of the key, if one is shown
//   focus    the ID whose branch the tree highlights
//   styles   the style of each node that has a part in the topic, by ID
//   links    arrows, each with from, to and style; from is a node's ID, or null for the key
//   regions  ranges of IDs, each with a prefix of bits and a style, and optionally a label and the number of a colour
//   captions what the scene's own styles mean

import { make, redraw, shape } from '../common/dom.js';
import { isDown } from '../common/nodes.js';
import { count } from '../common/words.js';

const CAPTIONS = {
  key: 'Hash of the key',
  plain: 'Node',
  down: 'Node that is down',
  leader: 'Exact position of a node',
  branch: 'Branch for a bit',
  slots: 'Number of slots on the node',
};

export function styleOf(node, scene) {
  return isDown(node) ? 'down' : scene.styles.get(node.id) ?? 'plain';
}

export function badge(node, scene, [x, y], radius, onChoose) {
  return shape('g', { 'data-key': node.id, 'data-mark': styleOf(node, scene), class: `node ${styleOf(node, scene)}`, transform: at(x, y), onclick: () => onChoose(node) },
    shape('title', {}, `${node.name}: ${node.state}, ${count(node.slots, 'slot')}, ID ${node.id.slice(0, 8)}…`),
    shape('circle', { r: radius }),
    shape('text', { 'font-size': Math.min(13, (node.number.length > 2 ? 0.85 : 1.08) * radius) }, node.number));
}

export function diamond([x, y]) {
  return shape('path', { 'data-key': 'diamond', 'data-mark': 'key', class: 'diamond', d: 'M0,-8 8,0 0,8 -8,0Z', transform: at(x, y) });
}

export function at(x, y) {
  return `translate(${x.toFixed(1)},${y.toFixed(1)})`;
}

/** Explains every kind of mark that a drawing contains. Of marks with the same caption, the last one is shown. */
export function drawLegend(list, svg, scene) {
  const captions = { ...scene.captions, ...CAPTIONS };
  const samples = new Map([...svg.querySelectorAll('[data-mark]')].map(mark => [mark.dataset.mark, mark]));
  const entries = new Map(Object.entries(captions).filter(([name]) => samples.has(name)).map(([name, caption]) => [caption, samples.get(name)]));
  redraw(list, [...entries].map(([caption, sample]) => make('li', { 'data-key': caption },
    shape('svg', { viewBox: '-12 -8 24 16', 'aria-hidden': 'true' }, swatch(sample.getAttribute('class'))), caption)));
}

function swatch(style) {
  switch (style.split(' ')[0]) {
    case 'node': return shape('g', { class: style }, shape('circle', { r: 6 }));
    case 'diamond': return shape('path', { class: style, d: 'M0,-7 7,0 0,7 -7,0Z' });
    case 'region': case 'slots': return shape('rect', { class: style, x: -9, y: -6, width: 18, height: 12, rx: 2 });
    case 'link': return shape('g', { class: style }, shape('path', { d: 'M-12,0H5' }), shape('polygon', { points: '12,0 4,4 4,-4' }));
    default: return shape('path', { class: style, d: 'M-12,0H12' });
  }
}
