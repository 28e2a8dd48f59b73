// Helpers shared by all console pages.

import { onUnauthenticated, useToken } from './api.js';

/** Creates an element with properties and children. Strings are inserted as text, never as HTML. */
export function make(name, properties = {}, ...children) {
  const element = Object.assign(document.createElement(name), properties);
  element.append(...children);
  return element;
}

/** Shows the token field after a 401 or 403, and calls back when the user submits a token. */
export function wireAccess(onToken = () => {}) {
  const access = document.getElementById('access');
  onUnauthenticated(() => access.hidden = false);
  access.addEventListener('submit', event => {
    event.preventDefault();
    access.hidden = true;
    useToken(document.getElementById('token').value);
    onToken();
  });
}
