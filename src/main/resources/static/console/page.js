// Helpers shared by all console pages.

import { onUnauthenticated, useToken } from './api.js';

/** Creates an element with properties and children. Strings are inserted as text, never as HTML. */
export function make(name, properties = {}, ...children) {
  const element = Object.assign(document.createElement(name), properties);
  element.append(...children);
  return element;
}

/** Asks for a token, instead of the page after a 401 and beside it after a 403. Calls back when the user submits one. */
export function wireAccess(onToken = () => {}) {
  const access = document.getElementById('access');
  const reason = make('p', { role: 'alert' });
  access.prepend(reason);
  onUnauthenticated((status, hadToken) => {
    access.hidden = false;
    if (status === 401 && !document.body.classList.contains('locked')) {
      document.body.classList.add('locked');
      reason.textContent = hadToken ? 'This node does not accept that token. Enter another.' : 'This node requires an access token.';
      document.getElementById('token').focus();
    }
  });
  access.addEventListener('submit', event => {
    event.preventDefault();
    access.hidden = true;
    document.body.classList.remove('locked');
    useToken(document.getElementById('token').value);
    onToken();
  });
}
