// @ts-check
import { color, line, ms, number, picture, svg, text } from "../base/elements.mjs";
import { cursor } from "../base/scene.mjs";
import { WINDOW } from "./model.mjs";

const start = { "text-anchor": "start" };
const end = { "text-anchor": "end" };
const quiet = { fill: color("quiet") };

/** One strip per server. @param {number[][]} queues @param {import("../base/settings.mjs").View<{slow: boolean}>} view */
export function strips(queues, { settings: { slow }, width, animate }) {
  const [left, right, top, pitch] = [66, width - 34, 20, queues.length > 1 ? 18 : 64];
  const peaks = queues.map((lengths) => Math.max(...lengths));
  // The scale is fixed, so that policies can be compared by eye. A longer queue is cut off.
  const full = 25;
  const rows = queues.flatMap((lengths, server) => {
    const [base, isSlow] = [top + pitch * (server + 1), slow && server === 0];
    const edge = lengths.flatMap((length, index) =>
      [index, index + 1].map((step) => [left + ((right - left) * step) / lengths.length, base - (pitch - 2) * Math.min(1, length / full)]),
    );
    return [
      text(0, base - 7, isSlow ? "1 (slow)" : `server ${server + 1}`, { ...start, ...quiet }),
      line(left, base, right, base, "line"),
      svg("polygon", { points: [[left, base], ...edge, [right, base]].join(" "), fill: color(isSlow ? "brown" : "blue") }),
      text(width, base - 7, peaks[server], end),
    ];
  });
  const bottom = top + pitch * queues.length;
  return picture(
    width,
    bottom + 20,
    `The queue of each server over time. The longest reaches ${Math.max(...peaks)} requests.`,
    text(0, 8, `Requests at ${queues.length > 1 ? "each" : "the"} server`, { ...start, "font-weight": 600 }),
    text(width, 8, "peak", { ...end, ...quiet }),
    rows,
    [0, 0.5, 1].map((share) => text(left + (right - left) * share, bottom + 12, `${(share * WINDOW.length) / 1000} s`, quiet)),
    animate((time) => cursor(left + ((right - left) * time) / WINDOW.length, top + 2, bottom)),
  );
}

/** @param {{label: string, average: number, p99: number, overloaded: boolean}[]} runs @param {string} chosen @param {number} width */
export function comparison(runs, chosen, width) {
  const [left, room] = [130, width - 130 - 108];
  const longest = Math.max(250, ...runs.filter(({ overloaded }) => !overloaded).map(({ p99 }) => p99));
  /** @param {typeof runs[0]} run */
  const inWords = ({ overloaded, average, p99 }) => (overloaded ? "keeps growing" : `${number(average)} / ${ms(p99)}`);
  const rows = runs.flatMap((run, index) => {
    const [y, style] = [32 + index * 24, { ...start, "font-weight": run.label === chosen ? 700 : 400 }];
    const fill = color(run.overloaded ? "red" : run.label === chosen ? "blue" : "life");
    const [average, p99] = [run.average, run.p99].map((time) => room * (run.overloaded ? 1 : time / longest));
    return [
      text(0, y, run.label, style),
      svg("rect", { x: left, y: y - 7, width: p99, height: 14, fill, opacity: 0.35 }),
      svg("rect", { x: left, y: y - 7, width: average, height: 14, fill }),
      text(left + p99 + 6, y, inWords(run), style),
    ];
  });
  const title = "Response time: average / p99";
  const label = `${title}. ${runs.map((run) => `${run.label}: ${inWords(run)}.`).join(" ")}`;
  return picture(width, 20 + runs.length * 24, label, text(0, 8, title, { ...start, "font-weight": 600 }), rows);
}
