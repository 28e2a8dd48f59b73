// The controls of the demo, which add, stop, start and drain nodes. An ordinary cluster has none.

import { send, succeeded } from './api.js';
import { element, make, redraw } from './dom.js';
import { advice, count } from './words.js';

/** The commands for each state of a node's process. */
const COMMANDS = { starting: ['Stop'], running: ['Stop', 'Drain'], draining: ['Stop'], stopped: ['Start'], drained: ['Start'] };

export class DemoControls {
  /** @param onChange runs when a command begins and ends */
  constructor(onChange) {
    this.onChange = onChange;
    this.demo = null;
    this.isBusy = false;
    this.message = ['', 'Add or stop nodes, and watch the data move.'];
  }

  show(demo) {
    this.demo = demo;
    element('demo').hidden = demo === null;
    if (demo === null) {
      return;
    }
    const { nodes, maxNodes, suggestedNodes } = demo;
    const missing = suggestedNodes - nodes.length;
    redraw(element('demo'),
      make('div', { class: 'row' },
        make('strong', { class: 'grow' }, `Demo with ${count(nodes.length, 'node')}`),
        nodes.length < maxNodes && this.button('Add a node', { id: 'add-node', onclick: () => this.add(1) }),
        missing > 1 && this.button(`Grow to ${suggestedNodes}`, { id: 'grow', onclick: () => this.add(missing) })),
      make('p', { class: this.message[0], role: 'status' }, this.message[1]));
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
      Stop: ['Stopping', `Stopped ${name}. The others notice that, wait ${this.demo.replaceAfterSeconds} s, and rebuild its copies.`],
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
      this.demo = await (await succeeded(await send(path, { method: 'POST' }))).json();
      this.say('', result, false);
    } catch (problem) {
      this.say('bad', advice(problem), false);
      element('demo').scrollIntoView({ block: 'nearest' });
    }
  }

  say(tone, text, isBusy) {
    Object.assign(this, { message: [tone, text], isBusy });
    this.show(this.demo);
    this.onChange();
  }
}
