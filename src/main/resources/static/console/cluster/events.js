// Puts the messages of /cluster/events into words.

import { element } from '../common/dom.js';
import { addEntry } from '../common/journal.js';
import { nameOf } from '../common/nodes.js';
import { count, number, size } from '../common/words.js';

let lastEvent = null;

export function showEvent({ event, data }) {
  const entry = event === 'disconnected' && lastEvent === event ? null : entryFor(event, data);
  lastEvent = event;
  if (entry) {
    addEntry(element('journal'), ...entry);
  }
}

/** The text and the tone. */
function entryFor(event, data) {
  switch (event) {
    case 'snapshot': return [`Connected to the event stream of ${data.cluster.self.name}`];
    case 'disconnected': return [`The event stream was interrupted: ${data.detail}`, 'warn'];
    case 'node': return [`${nameOf(data)} is ${data.state}`, { suspect: 'bad', gone: 'warn', draining: 'warn', active: 'good' }[data.state]];
    case 'self': return [`This node is ${data.state}: ${data.reason}`, data.reason === 'ready' ? 'good' : 'warn'];
    case 'reconfiguration': return [`Reconfigured ${number(data.decided)} of ${count(data.slots, 'slot')} in ${number(data.millis)} ms (${data.reason})`, data.decided < data.slots && 'warn'];
    case 'slots': return [`${count(data.slots.length, 'slot')} became active on this node`];
    case 'transfer': return [`${count(data.rows, 'row')} of ${count(data.slots.length, 'slot')} ${data.direction} (${size(data.bytes)})`];
    case 'formation': return [`The cluster was bootstrapped by ${count(data.founders, 'initial member')}`, 'good'];
    case 'trouble': return [`${data.kind}: ${data.detail}`, 'bad'];
    default: return null;
  }
}
