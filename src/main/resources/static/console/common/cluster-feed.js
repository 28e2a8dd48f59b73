// Keeps a page's picture of the cluster current, from the event stream and by polling.

import { follow, get } from './api.js';
import { element } from './dom.js';
import { roster } from './nodes.js';
import { advice } from './words.js';

/** Round-trip times and slot counts change without events. */
const POLL_MS = 4000;
const POLL_WHILE_MOVING_MS = 700;
const MIN_PAUSE_MS = 300;
const RECONNECT_MS = 3000;

export class ClusterFeed {
  /** @param onState receives the cluster's status, its nodes, and the demo or null; the next poll waits for its result */
  constructor(onState) {
    this.onState = onState;
    this.isDue = false;
  }

  /** @param onEvent receives each message of the event stream */
  start(identity, onEvent = () => {}) {
    this.isDemo = identity.may('admin'); // any other token would get 403, and an entry in the audit log
    this.poll();
    this.listen(onEvent);
  }

  refreshSoon() {
    this.isDue = true;
  }

  async poll() {
    for (;;) {
      this.isDue = false;
      const next = Date.now() + (await this.load() ? POLL_WHILE_MOVING_MS : POLL_MS);
      do {
        await pause(MIN_PAUSE_MS);
      } while (document.hidden || !this.isDue && Date.now() < next);
    }
  }

  /** Resolves to whether data is moving. */
  async load() {
    let cluster, known, demo;
    try {
      [cluster, known, demo] = await Promise.all([get('/cluster'), get('/cluster/nodes'), this.demo()]);
    } catch (problem) {
      element('problem').textContent = `${advice(problem)} What you see may be out of date.`;
      element('main').classList.add('stale');
      return false;
    }
    element('problem').textContent = '';
    element('main').classList.remove('stale');
    await this.onState({ cluster, nodes: roster(known.nodes, demo), demo });
    return !cluster.settled;
  }

  /** An ordinary node has no such route, and is asked only once. */
  async demo() {
    try {
      return this.isDemo ? await get('/demo') : null;
    } catch (problem) {
      if (problem.status !== 404) {
        throw problem;
      }
      this.isDemo = false;
      return null;
    }
  }

  async listen(onEvent) {
    const onMessage = message => {
      onEvent(message);
      this.refreshSoon();
    };
    for (;;) {
      const detail = await follow('/cluster/events', { onMessage, onOpen: () => {} }).then(() => 'the node ended it', problem => problem.message);
      onMessage({ event: 'disconnected', data: { detail } });
      await pause(RECONNECT_MS);
    }
  }
}

function pause(millis) {
  return new Promise(resolve => setTimeout(resolve, millis));
}
