// The panel for one key: its replicas, the trace of a lookup or read, and its value.

import { get } from './api.js';
import { Editor } from './editor.js';
import { mark } from './face.js';

/** Why a nearer node does not hold a slot. */
const SKIPPED = {
  zone: 'its zone already has its copies',
  share: 'it has reached its share with nearer slots',
  'not-ready': 'it is not ready',
  'disk-full': 'its disk is full',
  pending: 'the slot has not moved yet',
};

const element = id => document.getElementById(id);

export class KeyPanel {
  constructor(face, self) {
    this.face = face;
    this.self = self;
    this.requestId = 0;
    this.placement = null;
    const editor = new Editor(() => this.refresh());
    let pause;
    element('key').addEventListener('input', () => {
      editor.keyChanged();
      clearTimeout(pause);
      pause = setTimeout(() => this.place(), 250);
    });
    document.querySelectorAll('.examples button')
      .forEach(example => example.addEventListener('click', () => this.open(example.textContent)));
    element('key-form').addEventListener('submit', event => {
      event.preventDefault();
      this.place();
    });
    element('lookup').addEventListener('click', () => this.lookup());
    element('explain').addEventListener('click', () => this.explain());
  }

  /** Shows a key, such as the one in the URL fragment: …/console/#key */
  open(key) {
    if (key) {
      element('key').value = key;
      this.place();
    }
  }

  get key() {
    return element('key').value;
  }

  /** Shows the key's placement. Discards the response if a newer request has started. */
  async place() {
    const requestId = ++this.requestId;
    element('trace').replaceChildren();
    element('examples').hidden = this.key !== '';
    if (!this.key) {
      this.placement = null;
      element('placement').replaceChildren();
      this.face.showKey(null);
      return;
    }
    await this.refresh(requestId);
  }

  async refresh(requestId = this.requestId) {
    if (!this.key) {
      return;
    }
    try {
      const placement = await get(`/cluster/placement?key=${encodeURIComponent(this.key)}`);
      if (requestId === this.requestId) {
        this.face.showKey(placement);
        this.showPlacement(placement);
      }
    } catch (problem) {
      this.fail('placement', problem);
    }
  }

  /** Reloads the replica table without redrawing the dial, which may be showing a lookup. */
  async refreshMembers() {
    if (this.key) {
      const requestId = this.requestId;
      const placement = await get(`/cluster/placement?key=${encodeURIComponent(this.key)}`);
      if (requestId === this.requestId) {
        this.showPlacement(placement);
      }
    }
  }

  /** Updates the node states in the replica table. */
  follow(nodes) {
    if (this.placement) {
      const states = new Map(nodes.map(node => [node.id, node.state]));
      this.showPlacement({ ...this.placement, members: this.placement.members.map(member => ({ ...member, state: states.get(member.id) ?? member.state })) });
    }
  }

  showPlacement(placement) {
    this.placement = placement;
    const box = d3.select(element('placement'));
    box.selectAll('*').remove();
    const facts = box.append('dl').attr('class', 'facts');
    const fact = (name, text) => {
      facts.append('dt').text(name);
      facts.append('dd').append('code').text(text);
    };
    fact('id', placement.id);
    fact('slot', `${placement.slot}, epoch ${placement.epoch}`);
    const table = box.append('div').attr('class', 'scroll').append('table');
    table.append('thead').append('tr').selectAll('th').data(['replica', 'state', 'zone', 'distance', 'stored version'])
      .join('th').attr('scope', 'col').text(name => name);
    table.append('tbody').selectAll('tr').data(placement.members).join('tr').each(function (member) {
      const row = d3.select(this);
      row.append('td').text(member.name || member.id.slice(0, 8));
      mark(row.append('td').node(), member.state);
      row.append('td').text(member.zone ?? '');
      row.append('td').append('code').text(`${member.distance.slice(0, 8)}…`);
      row.append('td').append('code').text(member.version ?? 'none');
    });
    box.selectAll('p').data(placement.skipped).join('p').attr('class', 'hint spaced skipped')
      .text(node => `${node.name} is nearer, but ${SKIPPED[node.reason]}.`);
  }

  async lookup() {
    if (!this.key) {
      element('key').focus();
      return;
    }
    try {
      await this.refresh();
      const lookup = await get(`/cluster/lookup?key=${encodeURIComponent(this.key)}`);
      const items = this.steps(`${lookup.requests} ${lookup.requests === 1 ? 'request' : 'requests'}, ${lookup.hops} ${lookup.hops === 1 ? 'hop' : 'hops'}, ${lookup.reason}; closest: ${lookup.closest.slice(0, 3).map(node => node.name).join(', ')}`,
        lookup.steps.map(step => ({
          step, head: `hop ${step.hop}`, text: `${step.asked.name || step.asked.id.slice(0, 8)} ${step.outcome === 'answered' ? `returned ${step.returned.length} contacts` : 'did not respond'}`,
          when: micros(step.rttMicros), lost: step.outcome !== 'answered',
        })));
      await this.face.trace(lookup, this.self(), step => items.get(step)?.classList.add('shown'));
    } catch (problem) {
      this.fail('trace', problem);
    }
  }

  async explain() {
    if (!this.key) {
      element('key').focus();
      return;
    }
    try {
      this.face.clearTrace();
      const explained = await get(`/cluster/explain?key=${encodeURIComponent(this.key)}`);
      const replies = explained.rounds.flatMap(round => round.replies.map(reply => ({
        step: reply, head: round.kind, text: `${reply.name || reply.id.slice(0, 8)}: ${reply.outcome}${reply.version ? ` ${reply.version}` : ''}`,
        when: micros(reply.micros), lost: reply.outcome === 'timed-out' || reply.outcome === 'unreachable',
      })));
      const items = this.steps(`${explained.outcome} in ${micros(explained.micros)}, ${explained.rounds.length} ${explained.rounds.length === 1 ? 'round' : 'rounds'}${explained.detail ? `: ${explained.detail}` : ''}`, replies);
      items.forEach(item => item.classList.add('shown'));
    } catch (problem) {
      this.fail('trace', problem);
    }
  }

  steps(summary, steps) {
    const items = new Map();
    const box = d3.select(element('trace'));
    box.selectAll('*').remove();
    box.append('p').attr('class', 'hint spaced').text(summary);
    box.append('ol').attr('class', 'steps').selectAll('li').data(steps).join('li').each(function (step) {
      const item = d3.select(this);
      item.append('span').attr('class', 'hop').text(step.head);
      item.append('span').attr('class', step.lost ? 'lost' : null).text(step.text);
      item.append('span').attr('class', 'when').text(step.when);
      items.set(step.step, this);
    });
    return items;
  }

  fail(where, problem) {
    if (where === 'placement') {
      this.placement = null;
    }
    const box = d3.select(element(where));
    box.selectAll('*').remove();
    box.append('p').attr('class', 'hint spaced').text(problem.message);
  }
}

function micros(count) {
  return count < 1000 ? `${count} µs` : `${(count / 1000).toFixed(1)} ms`;
}
