// @ts-check
// The geometry of a drawing: where nodes stand, and where a message can wait without covering anything.

/** @typedef {{ x: number, y: number }} BoardPoint */
/** @typedef {BoardPoint & { width: number, height: number }} BoardBox `x` and `y` are its center. */

(() => {
  "use strict";
  const shared = /** @type {any} */ (globalThis).Faultline;

  const GAP = 3;
  const GRID = 7;

  /** Places nodes clockwise from the top, as shares of the width and height. @param {number} count @returns {BoardPoint[]} */
  function ring(count) {
    if (count === 1) return [{ x: 0.5, y: 0.5 }];
    if (count === 2) return [0, 1].map((x) => ({ x, y: 0.5 }));
    const angles = Array.from({ length: count }, (_, node) => (2 * Math.PI * node) / count);
    const width = Math.max(...angles.map(Math.sin));
    const depth = Math.max(...angles.map((angle) => 1 - Math.cos(angle)));
    // The lowest two of five nodes move apart, so that a message fits between them.
    const spread = (/** @type {number} */ x) => (count === 5 ? Math.sign(x) * Math.abs(x) ** 0.65 : x);
    return angles.map((angle) => ({ x: (1 + spread(Math.sin(angle) / width)) / 2, y: (1 - Math.cos(angle)) / depth }));
  }

  /** An element's center and size within `frame`, even if the page is zoomed. @param {Element} element @param {HTMLElement} frame */
  function boxOf(element, frame) {
    const { x, y, width, height } = element.getBoundingClientRect();
    const origin = frame.getBoundingClientRect();
    const zoom = origin.width / frame.offsetWidth || 1;
    return { x: (x + width / 2 - origin.x) / zoom, y: (y + height / 2 - origin.y) / zoom, width: width / zoom, height: height / zoom };
  }

  /** Messages keep to the right of their link, so that replies pass requests. @param {BoardPoint} from @param {BoardPoint} to */
  function halfway(from, to) {
    const [dx, dy] = [to.x - from.x, to.y - from.y];
    const aside = 6 / (Math.hypot(dx, dy) || 1);
    return { x: from.x + dx / 2 - dy * aside, y: from.y + dy / 2 + dx * aside };
  }

  /** @param {BoardBox} a @param {BoardBox} b @param {number} gap */
  const overlap = (a, b, gap = GAP) => Math.abs(a.x - b.x) < (a.width + b.width) / 2 + gap && Math.abs(a.y - b.y) < (a.height + b.height) / 2 + gap;

  /** Offsets from a point, nearest first. */
  const STEPS = Array.from({ length: 29 }, (_, step) => GRID * (step - 14));
  const NEARBY = STEPS.flatMap((x) => STEPS.map((y) => ({ x, y }))).sort((a, b) => Math.hypot(a.x, a.y) - Math.hypot(b.x, b.y));

  /** The free place in `room` that is closest to `wish`, if one is near. @param {BoardBox} wish @param {BoardBox[]} taken @param {BoardBox} room */
  function freePlace(wish, taken, room) {
    for (const { x, y } of NEARBY) {
      const box = { ...wish, x: wish.x + x, y: wish.y + y };
      const isInside = 2 * Math.abs(box.x - room.x) <= room.width - box.width && 2 * Math.abs(box.y - room.y) <= room.height - box.height;
      if (isInside && !taken.some((other) => overlap(box, other))) return box;
    }
    return undefined;
  }

  Object.assign(shared, { boxOf, freePlace, halfway, overlap, ring });
})();
