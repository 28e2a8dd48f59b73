// The controls of the demo, which add, stop, start and drain nodes. An ordinary cluster has none.

import { succeeded } from './api.js';
import { element, make, redraw } from './dom.js';
import { count, listed } from './words.js';
import { failureOfWrite, sendInTime } from './writes.js';

/** The commands for each state of a node's process. */
const COMMANDS = { starting: ['Stop'], running: ['Stop', 'Drain'], draining: ['Stop'], stopped: ['Start'], drained: ['Start'] };

export class DemoControls {
  /** @param onChange runs when a command begins and ends */
  constructor(onChange) {
    this.onChange = onChange;
    this.demo = null;
    this.isBusy = false;
    this.slotsWithoutQuorum = 0;
    this.members = [];
    this.message = ['', 'Add or stop nodes, and watch the data move.'];
  }

  show(demo, slotsWithoutQuorum, members) {
    Object.assign(this, { demo, slotsWithoutQuorum, members });
    element('demo').hidden = demo === null;
    if (demo === null) {
      return;
    }
    const { nodes, maxNodes, suggestedNodes } = demo;
    const missing = suggestedNodes - nodes.length;
    const [tone, text] = this.outage() ?? this.message;
    redraw(element('demo'),
      make('div', { class: 'row' },
        make('strong', { class: 'grow' }, `Demo with ${count(nodes.length, 'node')}`),
        nodes.length < maxNodes && this.button('Add a node', { id: 'add-node', onclick: () => this.add(1) }),
        missing > 1 && this.button(`Grow to ${suggestedNodes}`, { id: 'grow', onclick: () => this.add(missing) })),
      make('p', { class: tone, role: 'status' }, text));
  }

  /** The message while stopped nodes keep slots unavailable. A command's progress or failure comes first. */
  outage() {
    const stopped = this.members.filter(node => node.state === 'stopped' && node.slots > 0).map(node => node.name);
    if (this.slotsWithoutQuorum === 0 || stopped.length === 0 || this.isBusy || this.message[0] === 'bad') {
      return null;
    }
    return ['bad', `${count(this.slotsWithoutQuorum, 'slot')} lost the majority of replicas, and cannot be rebuilt `
      + `without it. Start ${listed(stopped)} again.`];
  }

  /** The buttons for one node. */
  buttons(node) {
    if (!node.control) {
      return null;
    }
    return make('span', { class: 'controls' }, node.self ? make('span', { class: 'muted' }, 'serves this page')
      : COMMANDS[node.control].map(command => this.button(command, { 'aria-label': `${command} ${node.name}`, onclick: () => this.command(command, node.name) })));
  }

  /** A button stays focusable while a command runs. */
  button(label, attributes) {
    return make('button', { type: 'button', class: 'small', 'aria-disabled': `${this.isBusy}`, ...attributes }, label);
  }

  add(many) {
    return this.run(`/demo/nodes?count=${many}`, `Starting ${count(many, 'node')} …`, `Added ${count(many, 'node')}. Nearby slots move there.`);
  }

  command(command, name) {
    const [progress, result] = {
      Stop: ['Stopping', `Stopped ${name}. The others notice that, wait ${this.demo.replaceAfterSeconds} s, `
        + 'and rebuild its copies in each slot that still has a majority.'],
      Start: ['Starting', `Started ${name}. Nearby slots move there.`],
      Drain: ['Draining', `${name} hands over its slots, and then leaves.`],
    }[command];
    return this.run(`/demo/nodes/${encodeURIComponent(name)}/${command.toLowerCase()}`, `${progress} ${name} …`, result);
  }

  async run(path, progress, result) {
    if (this.isBusy) {
      return;
    }
    this.say('', progress, true);
    try {
      this.demo = await (await succeeded(await sendInTime(path, { method: 'POST' }))).json();
      this.say('', result, false);
    } catch (problem) {
      this.say('bad', failureOfWrite(problem), false);
      element('demo').scrollIntoView({ block: 'nearest' });
    }
  }

  say(tone, text, isBusy) {
    Object.assign(this, { message: [tone, text], isBusy });
    this.show(this.demo, this.slotsWithoutQuorum, this.members);
    this.onChange();
  }
}
