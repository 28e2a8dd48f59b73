// The main page: polls the node that served it, subscribes to its events, and draws the cluster.

import { follow, get } from './api.js';
import { drawBuckets } from './buckets.js';
import { Face, mark } from './face.js';
import { Journal } from './journal.js';
import { KeyPanel } from './keys.js';
import { make, wireAccess } from './page.js';
import { wireTheme } from './theme.js';
import { showUsage } from './usage.js';
import { size } from './words.js';

/** Round-trip times and slot counts change without events, so the page also polls. */
const REFRESH_MS = 4000;
const MAX_RETRY_MS = 5000;
const STATES = ['active', 'joining', 'draining', 'suspect', 'gone'];

const element = id => document.getElementById(id);
const state = { cluster: null, nodes: [], routing: null };
const journal = new Journal(element('journal'));
const face = new Face(element('face'), node => showRouting(node.id));
const keys = new KeyPanel(face, () => state.nodes.find(node => node.self));
let refreshing = 0;

function show(cluster, nodes) {
  Object.assign(state, { cluster, nodes });
  const { slots } = cluster;
  element('cluster-name').textContent = cluster.cluster.name;
  element('viewpoint').textContent = `seen from ${cluster.self.name}`;
  document.title = `${cluster.self.name} · Kadmos`;
  if (cluster.cluster.id === null) {
    health('keys unavailable: not in a cluster yet', 'bad');
  } else if (slots.withoutQuorum > 0) {
    health(`keys unavailable: ${slots.withoutQuorum} slots without a quorum`, 'bad');
  } else if (slots.underReplicated > 0 || slots.moving > 0) {
    health(slots.underReplicated > 0 ? `${slots.underReplicated} slots under-replicated` : `${slots.moving} slots moving`, 'warn');
  } else if (cluster.brokenLinks.length > 0) {
    health('broken link', 'warn');
  } else {
    health('healthy', 'good');
  }
  face.show(cluster, nodes);
  keys.follow(nodes);
  showZones(cluster);
  showNodes(nodes, cluster.placement.nodes);
  fillRoutingChoice(nodes);
}

function health(text, tone) {
  element('health').textContent = text;
  element('health').className = `pill ${tone}`;
}

function showZones({ placement, brokenLinks }) {
  const protection = placement.warning ?? (placement.survivesZoneLoss ? 'every slot survives the loss of any one zone' : 'no node has a zone');
  const links = brokenLinks.map(([one, other]) => ` ${one} and ${other} cannot reach each other.`).join('');
  element('zones').textContent = `Placement is ${placement.rule === 'balanced' ? 'balanced' : 'by distance alone'}; ${protection}.${links}`;
  element('zones').classList.toggle('warn', placement.warning !== null || links !== '');
}

function showNodes(nodes, shares) {
  const rows = d3.select('#nodes tbody').selectAll('tr').data([...nodes].sort((a, b) => a.id < b.id ? -1 : 1), node => node.id).join('tr').order();
  rows.each(function (node) {
    const row = d3.select(this);
    const share = shares.find(each => each.id === node.id);
    row.selectAll('*').remove();
    row.append('td').append('strong').text(node.name || '?');
    mark(row.append('td').node(), node.state);
    row.append('td').text(share?.zone ?? '');
    row.append('td').attr('class', 'wide').append('code').attr('title', node.id).text(node.id);
    row.append('td').attr('class', 'number').text(node.slots);
    row.append('td').attr('class', 'number').text(share?.fairSlots ?? 0);
    const space = member => row.append('td').attr('class', 'number').text(node.storage ? size(node.storage[member]) : '');
    space('usedBytes');
    space('reclaimableBytes');
    const free = space('freeBytes');
    if (node.storage?.full) {
      free.node().prepend(make('strong', { className: 'pill bad' }, 'full'), ' ');
    }
    row.append('td').attr('class', 'number').text(node.self ? 'this node' : node.rttMillis === null ? '' : `${node.rttMillis.toFixed(1)} ms`);
    row.append('td').append('code').text(node.address);
    row.append('td').text(node.version);
  });
}

function fillRoutingChoice(nodes) {
  const select = element('routing-node');
  const wanted = state.routing ?? nodes.find(node => node.self)?.id;
  d3.select(select).selectAll('option').data(nodes, node => node.id).join('option')
    .attr('value', node => node.id).text(node => `${node.name}${node.self ? ' (this node)' : ''}`);
  select.value = wanted;
  if (!state.routing && wanted) {
    showRouting(wanted);
  }
}

async function showRouting(id) {
  state.routing = id;
  element('routing-node').value = id;
  const isSelf = state.nodes.find(node => node.id === id)?.self;
  try {
    const table = await get(isSelf ? '/cluster/routing-table' : `/cluster/routing-table?node=${id}`);
    if (state.routing === id) {
      drawBuckets(element('buckets'), table);
      element('routing-note').textContent = `${d3.sum(table.buckets, bucket => bucket.contacts.length)} contacts in ${table.buckets.length} ${table.buckets.length === 1 ? 'bucket' : 'buckets'}`;
    }
  } catch (problem) {
    d3.select('#buckets').attr('height', 0).selectAll('*').remove();
    element('routing-note').textContent = problem.message;
  }
}

/** Schedules a refresh. A burst of events causes only one. */
function refreshSoon() {
  clearTimeout(refreshing);
  refreshing = setTimeout(refresh, 150);
}

async function refresh() {
  try {
    const [cluster, { nodes }] = await Promise.all([get('/cluster'), get('/cluster/nodes')]);
    show(cluster, nodes);
    await Promise.all([get('/cluster/usage').then(showUsage), keys.refreshMembers(), state.routing && showRouting(state.routing)]);
  } catch (problem) {
    health(`request failed: ${problem.message}`, 'bad');
  }
}

function take(message) {
  if (message.event === 'snapshot') {
    show(message.data.cluster, message.data.nodes);
    refreshSoon(); // a snapshot lacks the usage
    return;
  }
  if (message.event === 'slots' || message.event === 'transfer') {
    face.flash(message.data.slots, state.cluster?.slots.total ?? 4096);
  }
  journal.addEvent(message, state.cluster?.self.name ?? 'this node');
  refreshSoon();
}

/** Subscribes to cluster events, and reconnects for as long as the page is open. */
async function live() {
  let pause = 500;
  for (;;) {
    try {
      await follow('/cluster/events', {
        onMessage: take,
        onOpen: () => {
          pause = 500;
          journal.add('connected to the event stream of this node', null);
        },
      });
      journal.add('the event stream ended', 'warn');
    } catch (problem) {
      health(`event stream failed: ${problem.message}`, 'bad');
    }
    await new Promise(resolve => setTimeout(resolve, pause));
    pause = Math.min(pause * 2, MAX_RETRY_MS);
  }
}

function wire() {
  wireTheme(element('theme'));
  STATES.forEach(each => mark(element('legend').appendChild(document.createElement('li')), each));
  element('routing-node').addEventListener('change', event => showRouting(event.target.value));
  wireAccess(refresh);
}

wire();
keys.open(decodeURIComponent(location.hash.slice(1)));
live();
refresh();
setInterval(() => document.hidden || refresh(), REFRESH_MS);
