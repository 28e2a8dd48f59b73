// The Cluster page: health, nodes, usage and events, as the node that served the page knows them.

import { ClusterFeed } from '../common/cluster-feed.js';
import { DemoControls } from '../common/demo.js';
import { element, make, redraw } from '../common/dom.js';
import { healthOf, isSingleNode } from '../common/health.js';
import { openPage } from '../common/shell.js';
import { number, size } from '../common/words.js';
import { showEvent } from './events.js';
import { showNodes } from './node-table.js';
import { loadUsage } from './usage.js';

function showHealth(cluster, nodes, differingNodes) {
  const { tone, title, text } = healthOf(cluster, nodes, differingNodes);
  const { slots } = cluster;
  const available = cluster.cluster.id === null ? 0 : slots.total - slots.withoutQuorum;
  const figure = (name, value, whole) => make('div', {}, make('dt', {}, name), make('dd', {}, value, whole && make('small', {}, ` of ${number(whole)}`)));
  redraw(element('health'),
    make('div', { class: `verdict ${tone}`, role: 'status' }, make('h2', {}, title), make('p', {}, text)),
    make('dl', { class: 'figures' },
      figure('Active nodes', number(nodes.filter(node => node.state === 'active').length), nodes.filter(node => node.slots > 0 || !['gone', 'drained'].includes(node.state)).length),
      figure('Available slots', number(available), slots.total),
      isSingleNode(nodes) ? figure('Copies of a key', number(1)) : figure('Under-replicated', number(slots.underReplicated)),
      figure('Slots to move', number(Math.max(slots.moving, cluster.placement.misplacedSlots))),
      figure('Disk in use', size(nodes.reduce((sum, node) => sum + (node.storage?.usedBytes ?? 0), 0)))));
}

openPage('Cluster', identity => {
  const controls = new DemoControls(() => feed.refreshSoon());
  let differingNodes = [];
  const feed = new ClusterFeed(async ({ cluster, nodes, demo }) => {
    element('viewpoint').textContent = `The cluster “${cluster.cluster.name}”, seen from ${cluster.self.name}.`;
    controls.show(demo, cluster.slots.withoutQuorum, nodes);
    showNodes(cluster.placement, nodes, controls);
    differingNodes = await loadUsage() ?? differingNodes;
    showHealth(cluster, nodes, differingNodes);
  });
  feed.start(identity, showEvent);
});
