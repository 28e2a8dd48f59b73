// The DHT page. Each topic explains one side of the DHT in a panel, and chooses what the circle and the tree show. Its URL
// is ./?topic=TOPIC#KEY.
//
// A topic has a name and view(state, loaded), which returns its panel and its scene. If it needs data of its own, it has
// load(state), which runs when the topic or the key changes, and with every poll if the topic isLive.

import { escaped, fragment, get } from '../common/api.js';
import { ClusterFeed } from '../common/cluster-feed.js';
import { DemoControls } from '../common/demo.js';
import { element, make, redraw } from '../common/dom.js';
import { healthOf } from '../common/health.js';
import { nameOf } from '../common/nodes.js';
import { openPage } from '../common/shell.js';
import { advice } from '../common/words.js';
import { Buckets } from './buckets.js';
import { drawCircle } from './circle.js';
import { drawHash, wireKeyBar } from './key-bar.js';
import { Lookup } from './lookup.js';
import { drawLegend } from './marks.js';
import { Read } from './read.js';
import { Replicas } from './replicas.js';
import { drawTabs } from './tabs.js';
import { drawTree } from './tree.js';

const FIRST_KEY = 'greeting';
const NO_SCENE = { styles: new Map(), links: [], regions: [], captions: {} };

const feed = new ClusterFeed(takeCluster);
const controls = new DemoControls(() => feed.refreshSoon());
const topics = {
  replicas: new Replicas(controls),
  lookup: new Lookup(draw, reload),
  buckets: new Buckets(controls, showBuckets),
  read: new Read(reload),
};
/** What the topics see. Until the first poll, it has no cluster. */
const state = { key: '', placement: null, nodeOf: node => state.nodes.find(each => each.id === node.id) ?? { ...node, name: nameOf(node) } };
/** The topic that the user has chosen, and the one whose data has arrived, with that data or the problem. */
let chosen, shown = {};
let identity, turn = 0, loading = 0;

function takeCluster({ cluster, nodes, demo }) {
  Object.assign(state, { cluster, demo, nodes: nodes.filter(node => node.state !== 'gone' || node.slots > 0 || node.control) });
  controls.show(demo, cluster.slots.withoutQuorum, nodes);
  draw();
  if (loading === 0) {
    load(shown.topic === chosen && !shown.problem && !topics[chosen].isLive);
  }
}

function reload() {
  const query = chosen === 'replicas' ? '' : `?topic=${chosen}`;
  history.replaceState(null, '', `./${query}${['', FIRST_KEY].includes(state.key) ? '' : `#${escaped(state.key)}`}`);
  drawTabs(topics, chosen, choose);
  if (state.cluster) {
    element('panel').ariaBusy = true;
    load(false);
  }
}

/** Loads the key's placement, and the topic's data unless that is still current. Only the latest call has an effect. */
async function load(isCurrent) {
  const mine = ++turn, topic = chosen, { key } = state;
  loading++;
  const [placement, loaded] = await Promise.allSettled([
    key ? get(`/cluster/placement?key=${encodeURIComponent(key)}`) : null,
    isCurrent ? shown.loaded : (key || !topics[topic].needsKey) && topics[topic].load?.(state)]);
  loading--;
  if (mine === turn) {
    // A node that is busy moving data may reject a poll. The last placement then stays until the next one.
    state.placement = placement.value ?? (state.placement?.key === key ? state.placement : null);
    shown = { topic, loaded: loaded.value, problem: loaded.reason ?? (topics[topic].needsKey && !state.placement && placement.reason) };
    element('panel').ariaBusy = false;
    draw();
  }
}

function view() {
  const topic = topics[shown.topic];
  if (shown.problem) {
    return { panel: make('p', { class: 'notice bad', role: 'alert' }, advice(shown.problem)) };
  }
  if (!topic || topic.needsKey && !state.placement) {
    return { panel: make('p', { class: 'empty' }, topic ? 'Type any key above. It does not have to exist.' : 'Loading …') };
  }
  return topic.view(state, shown.loaded);
}

function draw() {
  if (!state.cluster) {
    return;
  }
  const { placement, nodes } = state;
  const { panel, scene: own = NO_SCENE } = view();
  const scene = { key: placement && { id: placement.id, name: placement.key }, ...own };
  const { tone, title, text } = healthOf(state.cluster, nodes);
  redraw(element('health'), make('a', { class: `pill ${tone}`, href: 'cluster.html', title: text }, title));
  drawHash(placement, identity);
  redraw(element('panel'), topics[shown.topic]?.toolbar?.(state), panel);
  for (const [id, drawFigure] of [['circle', drawCircle], ['tree', drawTree]]) {
    drawFigure(element(id), nodes, scene, showBuckets);
    drawLegend(element(`${id}-legend`), element(id), scene);
  }
}

function choose(topic) {
  chosen = topic;
  reload();
}

function showBuckets({ id }) {
  topics.buckets.owner = id;
  if (element('owner')) {
    element('owner').value = id;
  }
  choose('buckets');
}

function showKey(key) {
  element('key').value = state.key = key;
  reload();
}

openPage('DHT', signedIn => {
  identity = signedIn;
  const wanted = new URLSearchParams(location.search).get('topic');
  chosen = Object.hasOwn(topics, wanted) ? wanted : 'replicas';
  wireKeyBar(showKey);
  showKey(fragment() || FIRST_KEY);
  addEventListener('hashchange', () => showKey(fragment() || FIRST_KEY));
  addEventListener('resize', draw);
  feed.start(identity);
}, () => fragment() && `?key=${escaped(fragment())}`);
