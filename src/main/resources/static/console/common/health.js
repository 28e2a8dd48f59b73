// Judges the health of the cluster from its status.

import { count, listed } from './words.js';

/** A single node can never reach the replication factor, so it has lost no copy. */
export function isSingleNode(nodes) {
  return nodes.filter(node => node.slots > 0).length === 1;
}

/** The most serious finding: its tone, a title and an explanation. */
export function healthOf({ cluster, slots, settled, brokenLinks, replicationFactor }, nodes, differingNodes = []) {
  const full = nodes.filter(node => node.storage?.full).map(node => node.name);
  const silent = nodes.filter(node => node.state === 'stopped' && node.slots > 0).map(node => node.name);
  const isSingle = isSingleNode(nodes);
  const copies = isSingle ? `. A single node keeps one copy, and ${replicationFactor} replicas need as many nodes` : `, with ${replicationFactor} replicas`;
  const [, tone, title, text] = [
    [cluster.id === null, 'bad', 'Keys are unavailable', 'This node is not in a cluster yet. It waits for the other initial members, or for a seed.'],
    [slots.withoutQuorum > 0, 'bad', 'Keys are unavailable', `The majority of replicas is down or still being copied in ${count(slots.withoutQuorum, 'slot')}. Their keys get 503 until enough replicas serve.`],
    [full.length > 0, 'bad', 'A disk is full', `Writes that need space are rejected on ${listed(full)}.`],
    [slots.underReplicated > 0 && !isSingle, 'warn', 'Copies are missing', `Every key is available, but fewer than ${replicationFactor} replicas are up in ${count(slots.underReplicated, 'slot')}.`],
    [silent.length > 0, 'warn', 'A node has stopped', `The other nodes are about to notice that there is no response from ${listed(silent)}.`],
    [brokenLinks.length > 0, 'warn', 'A link is broken', brokenLinks.map(([one, other]) => `${one} and ${other} cannot reach each other.`).join(' ')],
    [differingNodes.length > 0, 'warn', 'Policies differ', `Writes may escape a policy, because the policies of this node differ from those of ${listed(differingNodes)}.`],
    [!settled, 'warn', 'Data is moving', 'Every key is available while slots move to their new replicas.'],
    [true, 'good', 'Healthy', `Every key is available${replicationFactor > 1 ? copies : ''}.`],
  ].find(([applies]) => applies);
  return { tone, title, text };
}
