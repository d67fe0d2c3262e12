// @ts-check
// Draws a consensus protocol: each node as a disc with its role and timer, and a table of logs or ballots.
// Each protocol adds a reader to `protocols`, under the ids of its exercises.

/** @typedef {{ key?: string, head: string, open?: string, items?: DebugValue[] }} DebugValue */
/**
 * @typedef {object} BoardMoment
 * @property {number} now
 * @property {{ state: string | null, disk: [string, string | null, boolean][] }[]} nodes
 * @property {{ kind: string, label: string, node: number, from: number, to: number, earliest: number }[]} pending
 * @property {{
 *   nodes: string[],
 *   calls: { node: number, response: string | null }[],
 *   events: { node: number, what: { kind: string, message: number, call: number } }[],
 *   messages: { from: number, to: number, cause: number, contents: string }[],
 * }} trace
 */
/** @typedef {{ kind: "plain" | "dashed" | "solid" | "snapshot", text: string, description: string, color?: number }} ClusterCell */
/**
 * @typedef {object} ClusterTable
 * @property {string} title
 * @property {string} corner what the columns are
 * @property {string[]} columns
 * @property {string} [summary] the heading of a last column
 * @property {{ cells: (ClusterCell | undefined)[], summary?: string }[]} rows
 * @property {ClusterCell[]} legend
 * @property {string} [note] the outcome so far
 * @property {string} [alarm] a violation of safety, which replaces the note
 */
/**
 * @typedef {object} ClusterView
 * @property {string} number what the number in a node means
 * @property {string} support what its supporters have sent
 * @property {{ role: string, leads: boolean, number: string, color: number, detail: string, supporters?: number[], timer: string }[]} nodes
 * @property {ClusterTable} [table]
 */
/** @typedef {(moment: BoardMoment, earlier: BoardMoment[]) => ClusterView | undefined} ClusterReader Returns nothing if the design does not fit. */

(() => {
  "use strict";
  const shared = /** @type {any} */ (globalThis).Faultline;
  const { condition, latestCall, make, time } = shared;

  /** @typedef {{ moment: BoardMoment, history: BoardMoment[], names: string[] }} Game */

  const RADIUS = 25;
  const COLORS = 6;

  /** @param {number} [color] */
  const colored = (color) => (color ? `play-term-${color % COLORS}` : "");

  /** Timers with the same name share a scale, so the shortest arc is the next to fire. @param {Game} game @param {number} node @param {string} name */
  function countdown({ moment, history }, node, name) {
    const timers = (/** @type {BoardMoment} */ { pending }) => pending.filter(({ kind, label }) => kind === "timer" && label === name);
    const timer = timers(moment).find((timer) => timer.node === node);
    if (!timer) return undefined;
    const longest = Math.max(1, ...history.flatMap((other) => timers(other).map(({ earliest }) => earliest - other.now)));
    const left = Math.max(0, timer.earliest - moment.now);
    return { share: left / longest, text: `${name} timer ${left ? `in ${time(left)}` : "due"}` };
  }

  /** @param {Game} game @param {ClusterView} view @param {number} node */
  function disc(game, view, node) {
    const { role, leads, number, detail, supporters, timer } = view.nodes[node];
    const { names } = game;
    const left = countdown(game, node, timer);
    const support = supporters?.length && `${view.support} from ${names.filter((_, peer) => supporters.includes(peer)).join(" and ")}`;
    const fault = role !== "down" && condition(game, node);
    const call = latestCall(game, node);

    const dot = (/** @type {number} */ peer) =>
      make("circle", { class: `play-vote${supporters?.includes(peer) ? " play-is-cast" : ""}`, cx: 6.5 * (peer - (names.length - 1) / 2), cy: 15, r: 2.4 });
    const picture = make(
      "svg",
      { class: `play-body${leads && role !== "down" ? " play-is-solid" : ""}`, viewBox: "-32 -32 64 64", "aria-hidden": "true" },
      make("circle", { class: "play-backdrop", r: RADIUS + 7 }),
      left && make("circle", { class: `play-track${left.share ? "" : " play-is-due"}`, r: RADIUS + 5 }),
      left && make("circle", { class: "play-countdown", r: RADIUS + 5, pathLength: 1, "stroke-dasharray": `${left.share} 1` }),
      make("circle", { class: "play-disc", r: RADIUS }),
      make("text", { class: "play-unit", y: supporters ? -8 : -5 }, view.number),
      " ",
      make("text", { class: "play-number", y: supporters ? 9 : 13 }, number),
      ...(supporters ? [...names.keys()].map(dot) : []),
    );
    // Older requests would crowd the drawing. The node's menu still has them.
    const { calls, events } = game.moment.trace;
    const isRecent = game.moment !== game.history[0] && events.slice(-3 * names.length).some(({ what }) => calls[what.call]?.node === node);
    const remark = fault || detail || (role !== "down" && isRecent && call);
    const caption = make("span", { class: "play-caption" }, make("span", {}, make("b", {}, names[node]), ` ${role}`), " ", remark && make("small", {}, remark));

    // Voice control needs the visible words first.
    const visible = [`${names[node]}: ${role}`, caption.querySelector("small")?.textContent, `${view.number} ${number}`];
    const facts = new Set([...visible, detail, support, left?.text, call?.textContent].filter(Boolean));
    return { parts: [caption, " ", picture], label: [...facts].join(", ") };
  }

  /** @param {ClusterCell} cell @param {object} attributes */
  const box = ({ kind, color, text }, attributes) => make("span", { class: `play-cell play-is-${kind} ${colored(color)}`, ...attributes }, text);

  /** @param {Game} game @param {ClusterTable} table */
  function grid({ names, moment }, { title, corner, columns, summary, rows, legend, note, alarm }) {
    const heading = (/** @type {string} */ text) => (text ? make("th", { scope: "col" }, text) : make("td"));
    const lines = rows.map((row, node) =>
      make(
        "tr",
        {},
        make("th", { scope: "row" }, names[node]),
        ...row.cells.map((cell) => make("td", {}, cell && box(cell, { role: "img", "aria-label": cell.description, title: cell.description }))),
        summary && make("td", { class: "play-summary" }, moment.nodes[node].state === null ? make("em", {}, "down") : row.summary),
      ),
    );
    const head = make("tr", {}, ...[corner, ...columns].map(heading), summary && make("th", { class: "play-summary", scope: "col" }, summary));
    return [
      make("div", { class: "play-title" }, title),
      make("div", { class: "play-grid fl-box", tabindex: 0, role: "group", "aria-label": title }, make("table", {}, head, ...lines)),
      (alarm ?? note) && make("div", { class: alarm ? "play-alarm" : "play-note" }, alarm ?? note),
      make("div", { class: "play-legend" }, ...legend.map((cell) => make("span", {}, box(cell, { "aria-hidden": "true" }), cell.description))),
      make("div", { class: "play-legend play-is-optional" }, "The arc around a node is its timer. Its dots count the nodes that support it."),
    ];
  }

  Object.assign(shared, { colored, disc, grid, protocols: new Map() });
})();
