// @ts-check
// The calls of one page load, and the distribution of all page loads, on the same time axis.
import { chart } from "../base/chart.mjs";
import { color, line, ms, percent, svg, text } from "../base/elements.mjs";
import { cursor } from "../base/scene.mjs";
import { range } from "../base/settings.mjs";
import { SLOW, finished, loadTime } from "./model.mjs";
import { timeAt } from "./scene.mjs";

const TIME = { label: "Milliseconds (log scale)", ticks: [1, 3, 10, 30, 100, 300, SLOW], log: true };
/** The share of the chart's height that the bars take. Each label has a row of its own above them. */
const BARS = 0.7;

/** @param {import("./model.mjs").Call[]} page @param {import("../base/settings.mjs").View<import("./model.mjs").System>} view */
export function callsChart(page, { settings: { hedge }, width, animate }) {
  const end = loadTime(page);
  const thickness = Math.min(8, 60 / page.length);
  /** @type {import("../base/chart.mjs").Marks} */
  function over(x, y) {
    const bars = page.flatMap(({ first, done }, index) => {
      const row = y((BARS * (index + 0.5)) / page.length);
      const ink = first === SLOW ? "red" : "blue";
      const style = { "stroke-width": first === SLOW ? Math.max(2, thickness) : thickness };
      return [
        line(x(0), row, x(done), row, ink, style),
        done < first && line(x(done), row, x(first), row, ink, { "stroke-dasharray": "2 4" }),
        done < first && line(x(hedge), row, x(done), row, "green", style),
        done < first && svg("circle", { cx: x(done), cy: row, r: first === SLOW ? 4 : 2, fill: color("green") }),
      ];
    });
    /** @param {number} time @param {string} label @param {number} height @param {boolean} before @param {string} [dash] */
    const marker = (time, label, height, before, dash) => [
      line(x(time), y(0), x(time), y(height) - 6, "ink", { "stroke-dasharray": dash }),
      text(x(time) + (before ? -5 : 5), y(height), label, { "text-anchor": before ? "end" : "start" }),
    ];
    return [
      ...bars,
      ...marker(end, `done: ${ms(end)}`, 0.93, end > 100),
      ...(hedge < end ? marker(hedge, "hedge", 0.79, hedge > 0, "4 3") : []),
      animate((position) => cursor(x(timeAt(position)), y(BARS), y(0))),
    ];
  }
  const label = "The same page load, call by call";
  return chart({ width, height: 176, x: TIME, y: { label, ticks: [0, 1], format: () => "" }, over });
}

/** @param {import("./model.mjs").System} system @param {{p50: number, p99: number}} result @param {number} width */
export function distributionChart(system, { p50, p99 }, width) {
  const times = [...range(1, 50, 0.5), ...range(51, SLOW)];
  /** @param {Partial<typeof system>} changes */
  const curve = (changes) => times.map((time) => [time, finished({ ...system, ...changes }, time)]);
  /** @type {import("../base/chart.mjs").Series[]} */
  const series = [
    { label: "one call", points: curve({ calls: 1, hedge: Infinity }), color: "life", dash: "2 3" },
    { label: "page", points: curve({ hedge: Infinity }), color: "blue", dash: system.hedge < Infinity ? "7 4" : undefined },
  ];
  if (system.hedge < Infinity) series.push({ label: "page with hedging", points: curve({}), color: "green" });
  return chart({
    width,
    height: 195,
    x: TIME,
    y: { label: "Share of all page loads done", ticks: [0, 0.5, 1], format: (share) => percent(share) },
    series,
    over: (x, y) =>
      [[p50, 50], [p99, 99]].flatMap(([time, rank]) => [
        svg("circle", { cx: x(time), cy: y(rank / 100), r: 4 }),
        text(x(time) + (time === SLOW ? -19 : 19), y(rank / 100) + (time === SLOW ? -9 : 11), `p${rank}`, { "font-weight": 600 }),
      ]),
  });
}
