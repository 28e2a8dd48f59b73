// The size of each prefix that has a policy, as a bar up to its limit.

import { make } from './page.js';
import { plain, size } from './words.js';

const element = id => document.getElementById(id);

export function showUsage({ prefixes, differingNodes }) {
  element('usage-section').hidden = prefixes.length === 0 && differingNodes.length === 0;
  element('usage-note').textContent = differingNodes.length === 0 ? ''
    : `Eviction is paused, because these nodes have other policies: ${differingNodes.join(', ')}`;
  element('usage').tBodies[0].replaceChildren(...prefixes.map(row));
}

function row({ prefix, policy, keys, bytes, limit, formerCacheBytes }) {
  const number = text => make('td', { className: 'number' }, text);
  // A full cache is normal, so only a quota changes its colour.
  const bar = limit ? make('meter', { max: limit, value: bytes ?? 0, high: policy.includes('quota') ? 0.9 * limit : limit,
    ariaLabel: `share of the limit of ${plain(prefix)}` }) : '';
  const notes = formerCacheBytes ? [`${size(formerCacheBytes)} from a former cache will expire`] : [];
  return make('tr', {}, make('td', { className: 'mono' }, plain(prefix)), make('td', {}, [...policy, ...notes].join(', ')),
    number(keys?.toLocaleString('en') ?? 'counting'), number(bytes === undefined ? '' : size(bytes)),
    number(limit ? size(limit) : ''), make('td', {}, bar));
}
