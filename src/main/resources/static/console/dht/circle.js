// Draws the ID space as a circle: zero is at the top, and IDs ascend clockwise. See marks.js for the scene.

import { redraw, shape } from '../common/dom.js';
import { plain } from '../common/words.js';
import { fraction, idOf } from './ids.js';
import { at, badge, diamond } from './marks.js';
import { spread } from './spread.js';

const TURN = 2 * Math.PI;
const MIN_SIZE = 280;
const MAX_SIZE = 480;
const MARGIN = 26;
const LABEL_RADIUS = 9;
const MAX_NAME_CHARACTERS = 14;

export function drawCircle(svg, nodes, scene, onChoose) {
  // Beyond about 100 nodes the drawing shrinks, because more rings of badges would leave no room for the arrows.
  const size = Math.max(Math.min(svg.clientWidth, MAX_SIZE), MIN_SIZE, 140 + 3.1 * nodes.length);
  const scale = size / 2 - MARGIN;
  const radius = nodes.length <= 12 ? 15 : nodes.length <= 36 && size > 400 ? 12 : size > 400 ? 10 : 9;
  const places = place(nodes, scale - radius - 13, radius, new Set(scene.links.flatMap(link => [link.from, link.to])));
  const keyAngle = scene.key && angleOf(scene.key.id);
  const isKeyCentered = scene.links.some(link => link.from === null);
  const labelled = scene.regions.filter(region => region.label);
  svg.setAttribute('viewBox', `${-size / 2} ${-size / 2} ${size} ${size}`);
  redraw(svg,
    shape('g', {}, scene.regions.map(region => sector(region, scale))),
    shape('g', {}, shape('circle', { class: 'scale', r: scale }),
      labelled.length > 0 ? regionLabels(labelled, scale) : ['00', '01', '10', '11'].map(each => tick(each, scale))),
    shape('g', {}, nodes.map(node => leader(node, places.get(node.id), scale))),
    shape('g', {}, isKeyCentered && shape('path', { class: 'ray', 'data-mark': 'ray', d: `M0,0L${point(keyAngle, scale)}` })),
    shape('g', {}, scene.links.filter(link => places.has(link.to) && (link.from === null || places.has(link.from)))
      .map(link => arrow(link, places.get(link.from), places.get(link.to), radius))),
    shape('g', {}, nodes.map(node => badge(node, scene, places.get(node.id), radius, onChoose))),
    shape('g', {}, scene.key && diamond(point(keyAngle, scale)), isKeyCentered && keyName(scene.key.name)));
}

/** The centre of each badge: near its ID, on as many rings as are needed for no two to touch. */
function place(nodes, outermost, radius, linked) {
  const pitch = 2 * radius + 2;
  const fits = rings => Math.ceil(nodes.length / rings) * pitch <= 0.85 * TURN * (outermost - (rings - 1) * pitch);
  const rings = [1, 2].find(fits) ?? 3;
  const sorted = nodes.toSorted((a, b) => a.id < b.id ? -1 : 1);
  const ringOf = assignRings(sorted.map(node => linked.has(node.id)), rings);
  const places = new Map();
  for (let ring = 0; ring < rings; ring++) {
    const members = sorted.filter((_, index) => ringOf[index] === ring);
    const distance = outermost - ring * pitch;
    spread(members.map(node => angleOf(node.id)), 2 * Math.asin(pitch / 2 / distance))
      .forEach((angle, index) => places.set(members[index].id, point(angle, distance)));
  }
  return places;
}

/** Badges take turns on the rings. One with an arrow trades places for the innermost ring, where nothing hides the arrow. */
function assignRings(isLinked, rings) {
  const ringOf = isLinked.map((_, index) => index % rings);
  const indexes = [...ringOf.keys()];
  for (const index of indexes.filter(each => isLinked[each] && ringOf[each] !== rings - 1)) {
    const [partner = index] = indexes.filter(each => !isLinked[each] && ringOf[each] === rings - 1)
      .sort((a, b) => Math.abs(a - index) - Math.abs(b - index));
    [ringOf[index], ringOf[partner]] = [ringOf[partner], ringOf[index]];
  }
  return ringOf;
}

function angleOf(id) {
  return fraction(id) * TURN;
}

function point(angle, distance) {
  return [distance * Math.sin(angle), -distance * Math.cos(angle)].map(each => Math.round(each * 10) / 10);
}

/** Marks where the IDs with a prefix begin. */
function tick(prefix, scale) {
  const angle = angleOf(idOf(prefix));
  const rotation = { '01': 90, '11': -90 }[prefix] ?? 0;
  return [shape('path', { class: 'scale', d: `M${point(angle, scale)}L${point(angle, scale + 6)}` }),
    shape('text', { class: 'axis', transform: `${at(...point(angle, scale + 17))} rotate(${rotation})` }, `${prefix}00…`)];
}

function leader(node, centre, scale) {
  const angle = angleOf(node.id);
  return shape('path', { 'data-key': node.id, 'data-mark': 'leader', class: 'leader', d: `M${point(angle, scale)}L${point(angle, scale - 5)}L${centre}` });
}

/** Labels the middle of each region from outside the circle, where even a narrow region has room. */
function regionLabels(regions, scale) {
  const distance = scale + MARGIN - LABEL_RADIUS - 1;
  const sorted = regions.toSorted((a, b) => a.prefix < b.prefix ? -1 : 1);
  const middles = sorted.map(({ prefix }) => angleOf(idOf(`${prefix}1`)));
  const angles = spread(middles, 2 * Math.asin((LABEL_RADIUS + 1) / distance));
  return sorted.map(({ label, colour }, index) => {
    const centre = point(angles[index], distance);
    return shape('g', { class: 'region-label', 'data-key': label, 'data-colour': colour },
      shape('path', { d: `M${point(middles[index], scale)}L${centre}` }),
      shape('circle', { r: LABEL_RADIUS, transform: at(...centre) }),
      shape('text', { transform: at(...centre) }, label));
  });
}

function sector({ prefix, style, colour }, scale) {
  const start = angleOf(idOf(prefix)), end = start + TURN / 2 ** prefix.length;
  const arc = to => `A${scale},${scale} 0 0 1 ${point(to, scale)}`;
  return shape('path', { class: `region ${style}`, 'data-mark': style, 'data-colour': colour,
    d: `M${prefix ? '0,0L' : ''}${point(start, scale)}${arc((start + end) / 2)}${arc(end)}Z` });
}

/** An arrow between two badges bends towards the centre. An arrow from the key is straight. */
function arrow({ from, to, style }, start = [0, 0], end, radius) {
  const middle = [(start[0] + end[0]) / 2, (start[1] + end[1]) / 2];
  const depth = Math.hypot(...middle);
  const bend = from === null ? middle : towards([0, 0], middle, Math.max(0, 0.8 * depth - 36));
  const tip = towards(end, bend, radius + 2), base = towards(end, bend, radius + 11);
  const side = [(base[1] - tip[1]) * 0.45, (tip[0] - base[0]) * 0.45];
  return shape('g', { 'data-key': `${from} ${to} ${style}`, 'data-mark': style.split(' ')[0], class: `link ${style}` },
    shape('path', { d: `M${start}Q${bend} ${base}` }),
    shape('polygon', { points: `${tip} ${base[0] + side[0]},${base[1] + side[1]} ${base[0] - side[0]},${base[1] - side[1]}` }));
}

function towards([x, y], [toX, toY], distance) {
  const share = distance / (Math.hypot(toX - x, toY - y) || 1);
  return [x + (toX - x) * share, y + (toY - y) * share];
}

function keyName(name) {
  const characters = [...plain(name)];
  const shown = characters.length > MAX_NAME_CHARACTERS ? ['…', ...characters.slice(1 - MAX_NAME_CHARACTERS)] : characters;
  const width = 22 + shown.reduce((sum, each) => sum + (each > '\u2e80' ? 14 : 8), 0);
  return shape('g', { class: 'key-name' }, shape('rect', { x: -width / 2, y: -14, width, height: 28, rx: 14 }), shape('text', {}, shown.join('')));
}
