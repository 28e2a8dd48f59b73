// Draws the IDs as the leaves of a binary tree. Two leaves part at the level of the first bit in which they differ, so
// the height of their fork shows their XOR distance. See marks.js for the scene.

import { redraw, shape } from '../common/dom.js';
import { count } from '../common/words.js';
import { bitsOf, sharedBits } from './ids.js';
import { at, badge, diamond } from './marks.js';

/** Forks at later bits are all drawn at this level. */
const MAX_LEVEL = 12;
const MIN_WIDTH = 280;
const AXIS = 44;
const BAR = 26;
const MIN_PITCH = 11.5;
const PITCH_FOR_NAMES = 96;
const MAX_NAME_CHARACTERS = 12;

export function drawTree(svg, nodes, scene, onChoose) {
  const leaves = [...nodes, ...scene.key ? [{ id: scene.key.id, isKey: true }] : []].sort((a, b) => a.id < b.id ? -1 : 1);
  const root = grow(leaves, 0, leaves.length - 1);
  const width = Math.max(svg.clientWidth, MIN_WIDTH);
  const frame = frameFor(width, leaves.length, deepest(root));
  const most = Math.max(1, ...nodes.map(node => node.slots));
  svg.setAttribute('viewBox', `0 0 ${width} ${frame.height}`);
  const lines = branches(root, frame, leaves.findIndex(leaf => leaf.id === scene.focus));
  redraw(svg,
    shape('g', {}, scene.regions.map(region => band(region, leaves, frame))),
    shape('g', {}, axis(frame)),
    shape('g', {}, lines.map(each => each.line)),
    shape('g', {}, lines.map(each => each.label)),
    shape('g', {}, leaves.map((leaf, index) => !leaf.isKey && slots(leaf, index, frame, most))),
    shape('g', {}, leaves.map((leaf, index) => {
      const centre = frame.xy(frame.along(index), frame.leaf(index));
      return leaf.isKey ? diamond(centre) : badge(leaf, scene, centre, frame.radius, onChoose);
    })),
    shape('g', {}, frame.hasNames && leaves.map((leaf, index) => caption(leaf, index, frame))));
}

/** The subtree of a range of leaves. Its position is measured in leaves. */
function grow(leaves, first, last) {
  if (first === last) {
    return { first, last, position: first };
  }
  const bit = sharedBits(leaves[first].id, leaves[last].id);
  const ones = leaves.findIndex((leaf, index) => index > first && (index === last || bitsOf(leaf.id)[bit] === '1'));
  const children = [grow(leaves, first, ones - 1), grow(leaves, ones, last)];
  return { first, last, children, level: Math.min(bit, MAX_LEVEL), position: (children[0].position + children[1].position) / 2 };
}

function deepest(tree) {
  return tree.children ? Math.max(tree.level, ...tree.children.map(deepest)) : 0;
}

/**
 * The geometry. Leaves lie side by side, in two rows if they are crowded. Where even that is too narrow, the tree is
 * turned on its side. "Along" is the direction of the leaves, and "down" that of the levels.
 */
function frameFor(width, leafCount, lastLevel) {
  const isUpright = (width - AXIS) / leafCount >= MIN_PITCH;
  const pitch = isUpright ? (width - AXIS) / leafCount : 21;
  const radius = Math.max(9, Math.min(14, Math.floor(pitch / 2) - 4));
  const stagger = pitch < 2 * radius + 2 ? 2 * radius + 1 : 0;
  const hasNames = pitch >= PITCH_FOR_NAMES;
  const top = isUpright ? 30 : 12;
  const step = isUpright ? Math.max(17, Math.min(34, 160 / (lastLevel + 1))) : (width - top - 2 * radius - BAR - 8) / (lastLevel + 1);
  const firstRow = top + (lastLevel + 1) * step + radius;
  const bars = firstRow + stagger + radius + 4;
  return {
    isUpright, pitch, radius, hasNames, lastLevel, step, bars,
    length: AXIS + leafCount * pitch,
    height: isUpright ? bars + BAR + (hasNames ? 38 : 4) : AXIS + leafCount * pitch,
    along: position => AXIS + (position + 0.5) * pitch,
    down: level => top + level * step,
    leaf: index => firstRow + index % 2 * stagger,
    xy: (along, down) => isUpright ? [along, down] : [down, along],
  };
}

function axis({ isUpright, lastLevel, length, down, xy }) {
  return [shape('text', { class: 'axis title', x: 0, y: 8 }, 'Shared bits'), Array.from({ length: lastLevel + 1 }, (_, level) => [
    shape('path', { class: 'grid', d: `M${xy(AXIS - 6, down(level))}L${xy(length, down(level))}` }),
    shape('text', { class: 'axis', transform: at(...xy(isUpright ? 18 : 28, down(level))) }, level === MAX_LEVEL ? `${level}+` : level)])];
}

/** The line from each fork to each of its children, with the bit where that helps and fits. */
function branches(tree, frame, focus) {
  const { along, down, xy } = frame;
  return (tree.children ?? []).flatMap((child, bit) => {
    const from = along(tree.position), to = along(child.position), level = down(tree.level);
    const style = child.first <= focus && focus <= child.last ? 'focus' : 'branch';
    const hasLabel = Math.abs(to - from) >= 22 && tree.level < MAX_LEVEL && (frame.hasNames || tree.level < 2 || tree.first <= focus && focus <= tree.last);
    const end = child.children ? down(child.level) : frame.leaf(child.first);
    return [{
      line: shape('path', { class: style, 'data-mark': style, d: `M${xy(from, level)}L${xy(to, level)}L${xy(to, end)}` }),
      label: hasLabel && shape('g', { class: 'bit', transform: at(...xy((from + to) / 2, level)) }, shape('circle', { r: 6.5 }), shape('text', {}, bit)),
    }, ...branches(child, frame, focus)];
  });
}

function band({ prefix, style, colour }, leaves, { along, down, xy, bars, lastLevel }) {
  const isInside = leaf => bitsOf(leaf.id).startsWith(prefix);
  const first = leaves.findIndex(isInside), top = down(Math.min(prefix.length, lastLevel + 1)) - 7;
  const [x, y] = xy(along(first - 0.5) + 1, top);
  const [width, height] = xy(along(leaves.findLastIndex(isInside)) - along(first - 1) - 2, bars - 1 - top);
  return first >= 0 && shape('rect',
    { class: `region ${style}`, 'data-mark': style, 'data-colour': colour, x, y, width, height, rx: 6 });
}

function slots(node, index, { along, xy, bars, pitch }, most) {
  const thickness = Math.min(14, pitch - 6);
  const [x, y] = xy(along(index) - thickness / 2, bars + 1);
  const [width, height] = xy(thickness, BAR * node.slots / most);
  return shape('rect', { 'data-key': node.id, 'data-mark': 'slots', class: 'slots', x, y, width, height, rx: 2 });
}

function caption(leaf, index, { along, bars }) {
  const name = leaf.isKey ? 'the key' : leaf.name.length > MAX_NAME_CHARACTERS ? `…${leaf.name.slice(1 - MAX_NAME_CHARACTERS)}` : leaf.name;
  return [shape('text', { class: 'name', transform: at(along(index), bars + (leaf.isKey ? 4 : BAR + 12)) }, name),
    !leaf.isKey && shape('text', { class: 'note', transform: at(along(index), bars + BAR + 29) }, count(leaf.slots, 'slot'))];
}
