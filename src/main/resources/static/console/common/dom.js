// Creates and updates elements. Strings always become text, never HTML.

const SVG = 'http://www.w3.org/2000/svg';
const HANDLERS = ['onclick', 'onchange', 'onkeydown'];

export const element = id => document.getElementById(id);

/** Creates an HTML element. Attributes and children that are false, null or undefined are left out. */
export function make(name, attributes = {}, ...children) {
  return fill(document.createElement(name), attributes, children);
}

/** Creates an SVG element, like make. */
export function shape(name, attributes = {}, ...children) {
  return fill(document.createElementNS(SVG, name), attributes, children);
}

function fill(node, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (HANDLERS.includes(name)) {
      node[name] = value;
    } else if (isPresent(value)) {
      node.setAttribute(name, value === true ? '' : value);
    }
  }
  node.append(...children.flat(Infinity).filter(isPresent));
  return node;
}

function isPresent(value) {
  return value !== false && value !== null && value !== undefined;
}

/**
 * Gives an element new children, but changes only what differs, so that the focus, a selection and transitions survive.
 * Children are matched by their data-key, or else by their order.
 */
export function redraw(parent, ...children) {
  const wanted = [...fill(document.createDocumentFragment(), {}, children).childNodes];
  const unused = [...parent.childNodes];
  const nodes = wanted.map(node => {
    const index = unused.findIndex(old => old.nodeName === node.nodeName && old.dataset?.key === node.dataset?.key);
    return index < 0 ? node : update(unused.splice(index, 1)[0], node);
  });
  unused.forEach(old => old.remove());
  nodes.forEach((node, index) => node === parent.childNodes[index] || parent.insertBefore(node, parent.childNodes[index] ?? null));
}

function update(old, node) {
  if (node.nodeType === Node.TEXT_NODE) {
    return old.data === node.data ? old : Object.assign(old, { data: node.data });
  }
  old.getAttributeNames().filter(name => !node.hasAttribute(name)).forEach(name => old.removeAttribute(name));
  [...node.attributes].filter(({ name, value }) => old.getAttribute(name) !== value).forEach(({ name, value }) => old.setAttribute(name, value));
  HANDLERS.forEach(name => old[name] = node[name]);
  redraw(old, ...node.childNodes);
  return old;
}

/** The head of a table. A column is its title, or its title and its class. */
export function tableHead(...columns) {
  return make('thead', {}, make('tr', {}, columns.filter(isPresent).map(column => {
    const [title, style] = [column].flat();
    return make('th', { scope: 'col', class: style }, title);
  })));
}
