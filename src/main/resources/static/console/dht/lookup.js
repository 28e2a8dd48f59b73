// The topic "Lookup": steps through a real Kademlia lookup.

import { get } from '../common/api.js';
import { bar } from '../common/bar.js';
import { make } from '../common/dom.js';
import { named, nameOf } from '../common/nodes.js';
import { count } from '../common/words.js';
import { fraction, sharedBits, xor } from './ids.js';
import { stagesOf } from './lookup-stages.js';
import { explain } from './lookup-text.js';

/** Later hops have the colour of the last one. */
const COLOURED_HOPS = 3;

export class Lookup {
  name = 'Lookup';
  needsKey = true;
  stage = 0;

  /** The callbacks draw the page again, and run another lookup. */
  constructor(onStep, onRepeat) {
    Object.assign(this, { onStep, onRepeat });
  }

  async load({ key }) {
    const lookup = await get(`/cluster/lookup?key=${encodeURIComponent(key)}`);
    this.stage = 0;
    return lookup;
  }

  view(state, lookup) {
    const self = state.nodeOf(state.cluster.self);
    const stages = stagesOf(lookup, self, state.nodeOf);
    const index = Math.min(this.stage, stages.length - 1);
    const scene = sceneOf(stages, index, self, lookup.target);
    const step = (id, label, to, style) => make('button', { id, type: 'button', class: `small ${style}`, 'aria-disabled': `${!stages[to]}`, onclick: () => stages[to] && this.go(to) }, label);
    return {
      panel: [
        make('div', { class: 'row title' },
          make('h2', { class: 'grow' }, `${self.name} searches in ${count(stages.length - 2, 'hop')}, with ${count(lookup.requests, 'request')}`),
          make('div', { class: 'row' }, make('button', { id: 'repeat', type: 'button', class: 'small', onclick: this.onRepeat }, 'Run again'),
            step('back', 'Back', index - 1, ''), step('forward', 'Next step', index + 1, 'primary'))),
        make('div', { class: 'stages' },
          make('div', { class: 'stage head', 'aria-hidden': 'true' }, ['Step', 'Nearest so far', 'Shared bits', 'Distance, of the whole ID space'].map(title => make('span', {}, title))),
          stages.map((stage, each) => this.row(stage, each, index, lookup.target))),
        make('div', { id: 'stage', 'aria-live': 'polite' }, explain(stages, index, { ...state, lookup, self, styles: scene.styles })),
      ],
      scene,
    };
  }

  go(stage) {
    this.stage = stage;
    this.onStep();
  }

  row({ title, hop, nearest }, index, current, target) {
    const distance = fraction(xor(nearest.id, target));
    const percent = `${distance < 0.0001 ? '< 0.01' : Number((100 * distance).toPrecision(2))}%`;
    const shared = sharedBits(nearest.id, target);
    return make('button', {
      type: 'button', class: `stage ${index > current ? 'ahead' : ''}`, 'aria-current': index === current && 'step', onclick: () => this.go(index),
      title: `${nameOf(nearest)} is the nearest so far, with ${count(shared, 'shared bit')} and a distance of ${percent}`,
    },
    make('strong', { class: hop && hopStyle(hop) }, title), named(nearest), make('span', {}, shared),
    make('span', { class: 'measure' }, bar(distance, hop ? hopStyle(hop) : index === 0 ? 'origin' : ''), make('span', {}, percent)));
  }
}

function hopStyle(hop) {
  return `hop-${Math.min(hop, COLOURED_HOPS)}`;
}

/** The requests up to a stage. Those of earlier hops are faint until the result shows the whole lookup. */
function sceneOf(stages, index, self, target) {
  const isResult = index === stages.length - 1;
  const styles = new Map(stages[index].next.map(node => [node.id, 'learned']));
  const links = [];
  stages.slice(0, index + 1).forEach(({ hop, requests }, each) => requests.forEach(({ asked, isAnswered, leads }) => {
    const age = each === index || isResult ? '' : ' past';
    styles.set(asked.id, isAnswered ? hopStyle(hop) : 'down');
    links.push({ from: self.id, to: asked.id, style: `${isAnswered ? `ask-${Math.min(hop, COLOURED_HOPS)}` : 'lost'}${age}` },
      ...leads.map(lead => ({ from: asked.id, to: lead.id, style: `refers${age}` })));
  }));
  styles.set(self.id, 'origin');
  if (isResult) {
    stages[index].closest.forEach(node => styles.set(node.id, node.id === self.id ? 'origin' : 'replica'));
  }
  return {
    focus: target,
    styles,
    links,
    regions: [],
    captions: {
      origin: 'Node that searches', 'hop-1': 'Asked in hop 1', 'hop-2': 'Asked in hop 2', 'hop-3': 'Asked in hop 3 or later',
      'ask-1': 'Asked in hop 1', 'ask-2': 'Asked in hop 2', 'ask-3': 'Asked in hop 3 or later', lost: 'Request without a response',
      refers: 'Named as a nearer contact', learned: 'To be asked next', replica: 'Nearest nodes found', focus: 'Bits of the key',
    },
  };
}
