// A horizontal bar. It is drawn in SVG, because the content security policy allows no style attributes.

import { shape } from './dom.js';

/** A bar for a fraction from 0 to 1. It illustrates a number beside it, so screen readers skip it. */
export function bar(fraction, style = '') {
  const percent = fraction > 0 ? Math.min(100, Math.max(1.5, 100 * fraction)) : 0;
  return shape('svg', { class: `bar ${style}`, 'aria-hidden': 'true' }, shape('rect', { width: `${percent.toFixed(1)}%`, height: '100%' }));
}
