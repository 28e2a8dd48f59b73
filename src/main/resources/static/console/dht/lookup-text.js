// Says what happens in one stage of a lookup.

import { make, tableHead } from '../common/dom.js';
import { named, nameOf } from '../common/nodes.js';
import { count, duration, listed } from '../common/words.js';
import { sharedBits } from './ids.js';

/** A response has up to 20 contacts. The nearest ones are shown, and any that is asked later. */
const MAX_CONTACTS = 3;

export function explain(stages, index, context) {
  if (index === 0) {
    return start(stages[0], context);
  }
  return index === stages.length - 1 ? result(stages, context) : hop(stages[index], index === 1, context);
}

function chip(node, { lookup, styles }) {
  return make('span', { class: 'chip' }, named(node, styles.get(node.id)), make('small', {}, count(sharedBits(node.id, lookup.target), 'bit')));
}

function chips(nodes, context) {
  return make('div', { class: 'chips' }, nodes.map(node => chip(node, context)));
}

function start({ next }, context) {
  const { name } = context.self;
  if (next.length === 0) {
    return make('p', {}, `No contact of ${name} has responded, so there is nobody else to ask.`);
  }
  return [
    make('p', {}, `${name} starts with the contacts in its k-buckets that share the most leading bits with the key:`),
    chips(next, context),
    make('p', { class: 'hint' }, 'Press “Next step” to see whom they know.'),
  ];
}

function hop({ requests, next }, isFirst, context) {
  const { name } = context.self;
  return [
    make('p', {}, isFirst ? `${name} asks each of them: “Which nodes do you know that are nearest to this key?”`
      : `${name} asks the nearer nodes that it has just learned of. They know their own part of the ID space better.`),
    make('table', { id: 'requests', class: 'requests' }, tableHead('Asked', 'Contacts in its response', ['Time', 'number']),
      make('tbody', {}, requests.map(request => make('tr', {},
        make('th', { scope: 'row' }, chip(request.asked, context)),
        make('td', {}, response(request, context)),
        make('td', { class: 'number muted' }, duration(request.micros)))))),
    make('p', { class: 'hint' }, next.length > 0 ? `Next, ${name} asks ${listed(next.map(nameOf))}.`
      : context.lookup.reason === 'too-many-requests' ? 'The lookup has reached its limit of requests.' : 'No response names a nearer node that is left to ask, so the lookup ends.'),
  ];
}

function response({ isAnswered, contacts, leads }, context) {
  const shown = contacts.filter((contact, index) => index < MAX_CONTACTS || leads.includes(contact));
  return isAnswered
    ? make('div', { class: 'chips' }, shown.map(each => chip(each, context)), shown.length < contacts.length && make('small', {}, `and ${contacts.length - shown.length} farther`))
    : make('span', { class: 'bad' }, 'No response');
}

function result(stages, context) {
  const { nodes, placement, demo } = context;
  const asked = new Set(stages.flatMap(stage => stage.requests.map(request => request.asked.id))).size;
  const nearest = stages.at(-1).closest.slice(0, placement.members.length || undefined);
  const areReplicas = placement.members.every(member => nearest.some(node => node.id === member.id));
  return [
    make('p', {}, `After asking ${asked} of the ${count(nodes.length - 1, 'other node')}, ${context.self.name} has found the nearest:`),
    chips(nearest, context),
    make('p', {}, areReplicas ? 'These are the replicas of the key.' : `The replicas are ${listed(placement.members.map(nameOf))}. “Replicas” says why they differ.`,
      ' An ordinary read or write skips this search, because every node remembers the replicas of each slot.'),
    demo && stages.length <= 3 && make('p', { class: 'hint' }, nodes.length < demo.suggestedNodes / 2
      ? `So few nodes nearly all know each other. Press “Grow to ${demo.suggestedNodes}” for lookups of several hops.` : 'This key needs only one hop. Try a random key.'),
  ];
}
