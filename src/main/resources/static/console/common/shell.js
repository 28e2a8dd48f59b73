// The frame of every page: navigation, the current identity, sign-out and the theme.

import { get, hasToken, onUnauthenticated, useToken } from './api.js';
import { element, make, redraw } from './dom.js';
import { Identity } from './identity.js';
import { signIn } from './sign-in.js';
import { advice } from './words.js';

const THEMES = ['auto', 'light', 'dark'];
const REJECTED = 'This node no longer accepts your token.';
const PAGES = [
  { name: 'DHT', href: './', isFor: identity => identity.seesCluster },
  { name: 'Keys', href: 'keys.html', isFor: identity => identity.seesKeys },
  { name: 'Cluster', href: 'cluster.html', isFor: identity => identity.seesCluster },
  { name: 'API', href: 'api.html', isFor: () => true },
];

/**
 * Draws the frame, signs the user in if necessary, and then shows the page and calls start with the identity. If the
 * token has no use for the page, goes to the first page that it has a use for.
 *
 * @param search gives the query for that other page
 */
export async function openPage(name, start, search = () => '') {
  document.body.prepend(header());
  const identity = await identify();
  if (!identity) {
    return;
  }
  const pages = PAGES.filter(page => page.isFor(identity));
  if (!pages.some(page => page.name === name)) {
    location.replace(pages[0].href + search());
    return;
  }
  redraw(element('navigation'), pages.map(page => make('a', { href: page.href, 'aria-current': page.name === name && 'page' }, page.name)));
  showIdentity(identity);
  renewWhenRejected(identity);
  // The browser's Back button must not restore a page from before the sign-out.
  addEventListener('pageshow', event => event.persisted && identity.hasToken && !hasToken() && location.reload());
  element('main').hidden = false;
  await start(identity);
}

async function identify() {
  try {
    return new Identity(await get('/auth/whoami'));
  } catch (problem) {
    if (problem.status === 401) {
      return signIn(hasToken() ? REJECTED : 'This node requires an access token.');
    }
    document.body.append(make('div', { class: 'card empty alone', role: 'alert' }, make('h1', {}, 'The console cannot start'),
      make('p', {}, advice(problem)), make('button', { type: 'button', onclick: () => location.reload() }, 'Try again')));
    return null;
  }
}

/** A new token of the same identity continues where the old one expired. Another identity starts afresh. */
function renewWhenRejected(identity) {
  onUnauthenticated(async () => {
    if (!element('sign-in') && JSON.stringify(await signIn(REJECTED)) !== JSON.stringify(identity)) {
      location.reload();
    }
  });
}

function header() {
  const theme = make('button', { id: 'theme', type: 'button', class: 'small', onclick: () => switchTheme(theme) }, themeLabel());
  return make('header', {},
    make('button', { type: 'button', class: 'skip', onclick: () => element('main').focus() }, 'Skip to the content'),
    make('a', { class: 'brand', href: './' }, make('img', { src: 'icon.svg', alt: '', width: 26, height: 26 }), 'Kadmos'),
    make('nav', { id: 'navigation', 'aria-label': 'Pages' }),
    make('div', { id: 'identity', class: 'row' }),
    theme);
}

function showIdentity(identity) {
  const rules = identity.rules.map(rule => `${rule.allow.join(', ')}${rule.prefix && ` under ${rule.prefix}`}`).join('\n');
  redraw(element('identity'), identity.hasToken
    ? [make('span', { title: rules }, make('span', { class: 'roomy' }, 'Signed in as '), make('strong', {}, identity.name)),
      make('button', { id: 'sign-out', type: 'button', class: 'small', onclick: signOut }, 'Sign out')]
    : make('span', { title: 'Anyone who can reach this node has full access.' }, 'Authentication is off'));
}

function signOut() {
  useToken(null);
  location.assign('./');
}

function switchTheme(button) {
  const { dataset } = document.documentElement;
  dataset.theme = THEMES[(THEMES.indexOf(dataset.theme) + 1) % THEMES.length];
  localStorage.setItem('kadmos-theme', dataset.theme);
  redraw(button, themeLabel());
}

function themeLabel() {
  return `Theme: ${document.documentElement.dataset.theme}`;
}
