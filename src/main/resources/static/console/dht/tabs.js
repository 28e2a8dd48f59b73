// A list of tabs that the arrow keys move through.

import { element, make, redraw } from '../common/dom.js';

/** @param topics by their IDs */
export function drawTabs(topics, current, onChoose) {
  const ids = Object.keys(topics);
  const onkeydown = event => {
    const index = { ArrowLeft: ids.indexOf(current) - 1, ArrowRight: ids.indexOf(current) + 1, Home: 0, End: -1 }[event.key];
    if (index !== undefined) {
      event.preventDefault();
      const id = ids.at(index % ids.length);
      onChoose(id);
      element(`tab-${id}`).focus();
    }
  };
  redraw(element('tabs'), ids.map((id, index) => make('button', {
    id: `tab-${id}`, type: 'button', role: 'tab', 'aria-selected': `${id === current}`, 'aria-controls': 'panel', tabindex: id === current ? 0 : -1,
    onclick: () => onChoose(id), onkeydown,
  }, make('span', { class: 'ordinal', 'aria-hidden': 'true' }, index + 1), topics[id].name)));
  element('panel').setAttribute('aria-labelledby', `tab-${current}`);
}
