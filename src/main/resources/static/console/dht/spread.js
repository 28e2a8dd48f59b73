// Moves marks on a circle apart, as little as possible.

/**
 * Returns angles in the same order that are at least a gap apart, also across the end of the circle.
 *
 * @param angles ascending, in radians; their number times the gap must be at most a full circle
 */
export function spread(angles, gap) {
  const count = angles.length;
  const gapBefore = index => angles[index] - angles.at(index - 1) + (index === 0 ? 2 * Math.PI : 0);
  const first = angles.reduce((widest, _, index) => gapBefore(index) > gapBefore(widest) ? index : widest, 0);
  // Without the gaps that they need, the angles only have to ascend. Neighbours that do not are pooled at their mean.
  const pools = [];
  for (let step = 0; step < count; step++) {
    let pool = { sum: angles[(first + step) % count] + (first + step < count ? 0 : 2 * Math.PI) - step * gap, size: 1 };
    while (pools.length > 0 && pools.at(-1).sum / pools.at(-1).size > pool.sum / pool.size) {
      const { sum, size } = pools.pop();
      pool = { sum: pool.sum + sum, size: pool.size + size };
    }
    pools.push(pool);
  }
  const means = pools.flatMap(({ sum, size }) => Array(size).fill(sum / size));
  const middle = (means[0] + means.at(-1)) / 2, reach = (2 * Math.PI - count * gap) / 2;
  const moved = means.map((mean, step) => Math.min(middle + reach, Math.max(middle - reach, mean)) + step * gap);
  return angles.map((_, index) => moved[(index - first + count) % count]);
}
