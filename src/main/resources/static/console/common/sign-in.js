// Asks for a token until the node accepts one.

import { get, useToken } from './api.js';
import { make } from './dom.js';
import { Identity } from './identity.js';
import { advice } from './words.js';

/** Resolves to the identity of the accepted token. The dialog covers the page, which keeps any unsaved text. */
export function signIn(reason) {
  const token = make('input', { id: 'token', type: 'password', autocomplete: 'off', required: true });
  const error = make('p', { class: 'bad', role: 'alert' });
  const form = make('form', {},
    make('h2', { id: 'sign-in-title' }, 'Sign in'),
    make('p', {}, `${reason} The token stays in this browser tab, and is sent only to this node.`),
    make('label', { class: 'field' }, 'Access token', token),
    error,
    make('div', { class: 'row buttons' }, make('button', { class: 'primary' }, 'Sign in')));
  const dialog = make('dialog', { id: 'sign-in', 'aria-labelledby': 'sign-in-title' }, form);
  document.body.append(dialog);
  dialog.addEventListener('close', () => dialog.isConnected && dialog.showModal());
  dialog.showModal();
  return new Promise(resolve => form.addEventListener('submit', async event => {
    event.preventDefault();
    if (!/^[!-~]+$/.test(token.value.trim())) {
      error.textContent = 'A token must consist of printable ASCII characters, without spaces.';
      return;
    }
    useToken(token.value.trim());
    try {
      const identity = new Identity(await get('/auth/whoami'));
      dialog.close();
      dialog.remove();
      resolve(identity);
    } catch (problem) {
      useToken(null);
      error.textContent = problem.status === 401 ? 'This node does not accept that token.' : advice(problem);
      token.select();
    }
  }));
}
