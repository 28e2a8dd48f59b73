// Divides the trace of a lookup into its start, its hops and its result.

import { nearestFirst } from './ids.js';

/**
 * Each stage has a title, its requests, the nearest node that has responded so far, and the nodes that are asked next. The
 * leads of a request are those of its contacts that no earlier response named, and that are asked later.
 */
export function stagesOf({ target, steps, closest }, self, nodeOf) {
  const hops = [...new Set(steps.map(step => step.hop))].sort((a, b) => a - b);
  const stepsOf = hop => steps.filter(step => step.hop === hop);
  const askedIn = hop => nearestFirst([...new Map(stepsOf(hop).map(step => [step.asked.id, nodeOf(step.asked)])).values()], target);
  const stages = [{ title: 'Start', requests: [], nearest: self, next: askedIn(hops[0]) }];
  const credited = new Set();
  hops.forEach((hop, index) => {
    const later = new Set(steps.filter(step => step.hop > hop).map(step => step.asked.id));
    const requests = stepsOf(hop).map(step => {
      const contacts = nearestFirst((step.contacts ?? step.returned.map(id => ({ id }))).map(nodeOf), target);
      const leads = contacts.filter(contact => later.has(contact.id) && !credited.has(contact.id));
      leads.forEach(lead => credited.add(lead.id));
      return { asked: nodeOf(step.asked), isAnswered: step.outcome === 'answered', micros: step.rttMicros, contacts, leads };
    });
    const [nearest] = nearestFirst([stages.at(-1).nearest, ...requests.filter(each => each.isAnswered).map(each => each.asked)], target);
    stages.push({ title: `Hop ${hop}`, hop, requests, nearest, next: askedIn(hops[index + 1]) });
  });
  return [...stages, { title: 'Result', requests: [], nearest: stages.at(-1).nearest, next: [], closest: closest.map(nodeOf) }];
}
