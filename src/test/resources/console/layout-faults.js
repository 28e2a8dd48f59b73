// Evaluated in a console page. Returns what makes the page hard to read, in words.
() => {
  const GROUPS = '.node, .bit, .key-name, .region-label';
  const faults = [];
  if (document.documentElement.scrollWidth > innerWidth) {
    faults.push('the page is wider than the window');
  }
  for (const figure of document.querySelectorAll('.figure')) {
    const frame = figure.getBoundingClientRect();
    // A badge and a bit are round, and contain their text. A diamond counts as the circle around it.
    const labels = [...figure.querySelectorAll(`${GROUPS}, .diamond, :not(${GROUPS}) > text`)].map(label => {
      const circle = label.querySelector('circle');
      return { name: label.querySelector('text')?.textContent ?? label.textContent, isRound: circle !== null || label.matches('.diamond'), box: (circle ?? label).getBoundingClientRect() };
    });
    labels.forEach((one, index) => {
      const { left, right, top, bottom } = one.box;
      if (left < frame.left - 1 || right > frame.right + 1 || top < frame.top - 1 || bottom > frame.bottom + 1) {
        faults.push(`${figure.id}: ${one.name} is cut off`);
      }
      if (one.box.height < 10) {
        faults.push(`${figure.id}: ${one.name} is too small`);
      }
      labels.slice(index + 1).filter(other => collide(one, other)).forEach(other => faults.push(`${figure.id}: ${one.name} collides with ${other.name}`));
    });
    const look = mark => mark.getAttribute('class').replace(' past', '');
    const explained = new Set([...document.querySelectorAll(`#${figure.id}-legend svg > *`)].map(look));
    [...figure.querySelectorAll('.link, .ray, .leader, .branch, .focus, .region, .slots, .diamond')].filter(mark => !explained.has(look(mark)))
      .forEach(mark => faults.push(`${figure.id}: the legend lacks ${look(mark)}`));
  }
  return [...new Set(faults)];

  function collide({ box: a, isRound }, other) {
    const b = other.box;
    return isRound && other.isRound
      ? Math.hypot(a.x + a.width / 2 - b.x - b.width / 2, a.y + a.height / 2 - b.y - b.height / 2) < (a.width + b.width) / 2 - 0.5
      : a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  }
}
