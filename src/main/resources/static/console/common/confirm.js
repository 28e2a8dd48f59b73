// Asks the user to confirm an action that cannot be undone.

import { make } from './dom.js';

/** Resolves to whether the user chose the action. The focus starts on Cancel, and Escape cancels too. */
export function confirmed(title, text, action) {
  return new Promise(resolve => {
    const dialog = make('dialog', { id: 'confirm', role: 'alertdialog', 'aria-labelledby': 'confirm-title', 'aria-describedby': 'confirm-text' },
      make('h2', { id: 'confirm-title' }, title),
      make('p', { id: 'confirm-text' }, text),
      make('div', { class: 'row buttons' },
        make('button', { type: 'button', autofocus: true, onclick: () => dialog.close() }, 'Cancel'),
        make('button', { type: 'button', class: 'primary danger', onclick: () => dialog.close('yes') }, action)));
    dialog.addEventListener('close', () => {
      dialog.remove();
      resolve(dialog.returnValue === 'yes');
    });
    document.body.append(dialog);
    dialog.showModal();
  });
}
