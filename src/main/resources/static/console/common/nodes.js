// The nodes as the pages show them: each has a short number, which stands for it in drawings.

import { make } from './dom.js';

const TONES = { active: 'good', joining: 'warn', draining: 'warn', suspect: 'bad', stopped: 'bad' };
const BY_NAME = new Intl.Collator('en', { numeric: true });

/** The nodes by name. In the demo, control is the state of a node's process, and a stopped node is shown as such at once. */
export function roster(known, demo) {
  const processes = new Map(demo?.nodes.map(each => [each.id, each]));
  const unmet = [...processes.values()].filter(each => !known.some(node => node.id === each.id))
    .map(({ name, id }) => ({ name, id, state: 'joining', slots: 0, rttMillis: null }));
  const nodes = [...known, ...unmet].map(node => {
    const control = processes.get(node.id)?.state;
    return { ...node, name: nameOf(node), control, state: control === 'stopped' || control === 'drained' ? control : node.state };
  }).sort((a, b) => BY_NAME.compare(a.name, b.name));
  const suffixes = nodes.map(node => node.name.match(/(?<!\d)\d{1,3}$/)?.[0]);
  const areDistinct = !suffixes.includes(undefined) && new Set(suffixes).size === nodes.length;
  return nodes.map((node, index) => ({ ...node, number: areDistinct ? suffixes[index] : `${index + 1}` }));
}

export function nameOf({ name, id }) {
  return name || id.slice(0, 8);
}

export function isDown(node) {
  return ['suspect', 'gone', 'stopped', 'drained'].includes(node.state);
}

/** A node's number and name. The style is that of its badge in the drawings. */
export function named(node, style = '') {
  return make('span', { class: 'named' }, make('span', { class: `badge ${isDown(node) ? 'down' : style}`, 'aria-hidden': 'true' }, node.number ?? '?'), nameOf(node));
}

export function statePill({ state }) {
  return make('span', { class: `pill ${TONES[state] ?? ''}` }, state);
}
