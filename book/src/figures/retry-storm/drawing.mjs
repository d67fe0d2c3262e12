// @ts-check
// Charts of the whole run, on one time axis.
import { color, line, number, picture, svg, text } from "../base/elements.mjs";
import { cursor } from "../base/scene.mjs";
import { range } from "../base/settings.mjs";
import { CAPACITY, DURATION, INTERVAL, STALL } from "./model.mjs";

/** @typedef {import("../base/elements.mjs").Color} Color */
/** @typedef {{label: string, values: number[], ink: Color, opacity: number}} Layer */
/** @typedef {{title: string, ticks: number[], format?: (value: number) => string, layers: Layer[], threshold?: [string, number]}} Panel */

const [LEFT, RIGHT, PLOT, PITCH] = [46, 56, 64, 100];
const quiet = { fill: color("quiet") };

/**
 * The sample at which a box fits best into a layer, if it fits at all.
 * @param {number[]} thickness of the layer at each sample @param {number} width in samples @param {number} height in pixels
 */
function labelPosition(thickness, width, height) {
  const reach = Math.floor(width / 2);
  const room = range(reach, thickness.length - 1 - reach).map((index) => Math.min(...thickness.slice(index - reach, index + reach + 1)));
  const best = room.flatMap((pixels, index) => (pixels >= Math.max(height, 0.8 * Math.max(...room)) ? [index + reach] : []));
  return best.at(Math.floor(best.length / 2));
}

/** Stacked areas. @param {Panel} panel @param {number} top @param {(time: number) => number} x */
function areas({ title, ticks, format = (value) => number(value), layers, threshold }, top, x) {
  /** @param {number} value */
  const y = (value) => top + PLOT * (1 - Math.min(1, value / ticks[ticks.length - 1]));
  /** @param {number[]} values */
  const edge = (values) => values.flatMap((value, index) => [index, index + 1].map((end) => [x(end * INTERVAL), y(value)]));
  const shapes = layers.flatMap(({ label, values, ink, opacity }, layer) => {
    const low = values.map((_, index) => (layer ? layers[0].values[index] : 0));
    const high = values.map((value, index) => low[index] + value);
    const thickness = low.map((value, index) => y(value) - y(high[index]));
    const [length, sampleWidth] = [7.5 * label.length, x(INTERVAL) - LEFT];
    const horizontal = labelPosition(thickness, length / sampleWidth, 11);
    const at = horizontal ?? labelPosition(thickness, 14 / sampleWidth, length);
    const transform = at && `translate(${x((at + 0.5) * INTERVAL)} ${(y(low[at]) + y(high[at])) / 2}) rotate(${horizontal ? 0 : -90})`;
    const style = { fill: color(opacity > 0.5 ? "ground" : "ink"), "font-weight": 600 };
    return [
      svg("polygon", { points: [...edge(high), ...edge(low).reverse()].join(" "), fill: color(ink), opacity }),
      at !== undefined && label !== "" && text(0, 0, label, { ...style, transform }),
    ];
  });
  return svg(
    "g",
    {},
    text(0, top - 16, title, { "text-anchor": "start", "font-weight": 600 }),
    svg("rect", { x: x(STALL.start), y: top, width: x(STALL.end) - x(STALL.start), height: PLOT, fill: color("at") }),
    line(LEFT, y(0), x(DURATION), y(0), "life"),
    ticks.map((tick) => text(LEFT - 6, y(tick), format(tick), { ...quiet, "text-anchor": "end" })),
    shapes,
    threshold && [
      line(LEFT, y(threshold[1]), x(DURATION), y(threshold[1]), "ink", { "stroke-dasharray": "5 3" }),
      text(x(DURATION) + 5, y(threshold[1]), threshold[0], { "text-anchor": "start" }),
    ],
  );
}

/**
 * @param {import("./model.mjs").Run} run
 * @param {import("../base/settings.mjs").View<import("./model.mjs").System>} view
 * @param {("requests" | "wait" | "responses")[]} names the charts to draw
 */
export function timeline({ samples }, { settings: { timeout }, width, animate }, ...names) {
  /** @param {number} time */
  const x = (time) => LEFT + ((width - LEFT - RIGHT) * time) / DURATION;
  /** @param {keyof typeof samples[0]} field @param {string} label @param {Color} ink */
  const layer = (field, label, ink, opacity = 0.9) => ({ label, ink, opacity, values: samples.map((sample) => sample[field]) });
  const peak = Math.max(...samples.map(({ fresh, retries }) => fresh + retries));
  const finalWait = samples[samples.length - 1].wait;
  const longestWait = timeout < Infinity ? 10_000 : 4000;

  /** @type {Record<typeof names[0], Panel>} */
  const panels = {
    requests: {
      title: "Requests per second",
      ticks: [0, Math.ceil(peak / CAPACITY) * CAPACITY],
      layers: [layer("fresh", "first attempts", "blue"), layer("retries", "retries", "amber", 0.5)],
      threshold: ["capacity", CAPACITY],
    },
    wait: {
      title: "Wait in the queue for a new request",
      ticks: [0, longestWait / 2, longestWait],
      format: (wait) => `${wait === 10_000 ? "≥ " : ""}${wait / 1000} s`,
      layers: [layer("wait", finalWait > 10_000 ? `grows to ${number(finalWait / 1000)} s` : "", "life", 0.5)],
      threshold: timeout < Infinity ? ["timeout", timeout] : undefined,
    },
    responses: {
      title: "Responses per second",
      ticks: [0, CAPACITY],
      layers: [layer("goodput", "goodput", "green"), layer("late", "too late", "red", 0.3)],
      threshold: ["capacity", CAPACITY],
    },
  };

  const tops = names.map((_, index) => 24 + index * PITCH);
  const axis = names.length * PITCH;
  return picture(
    width,
    axis + 8,
    `Over time: ${names.map((name) => panels[name].title).join(". ")}`,
    names.map((name, index) => areas(panels[name], tops[index], x)),
    text(x((STALL.start + STALL.end) / 2), axis, "stall", { fill: color("brown"), "font-weight": 600 }),
    (width < 500 ? [20_000, DURATION] : range(0, DURATION, 10_000)).map((time) => text(x(time), axis, `${time / 1000} s`, quiet)),
    animate((time) => tops.map((top) => cursor(x(time), top, top + PLOT))),
  );
}
