// @ts-check
// What the drawing shows of a node of any design: its name, its condition, a few fields, and its latest request.
//
// A node shows two fields, from `show=` if it has any of those. Names such as `role` and `data`
// come first, and empty fields last. If `show=` names entries of the disk, as in `disk:term`, it shows those instead.
(() => {
  "use strict";
  const shared = /** @type {any} */ (globalThis).Faultline;
  const { fieldsOf, make, say, sayKey, sayLabel, sayResponse, unwrapped, values } = shared;

  const MOST_FIELDS = 2;
  const LONGEST_FIELD = 120; // characters; more never fit

  /** Among fields of equal interest, the first ones are shown. @param {{ key: string, text: string }} field */
  function interest({ key, text }) {
    if (key === "on disk") return 3;
    if (text === "none") return 0;
    return /^(role|values?|data|store)$/.test(key) ? 2 : 1;
  }

  /** The fault that affects a node, if any. @param {any} game @param {number} node @returns {string} */
  function condition(game, node) {
    const { names, moment } = game;
    const isOwn = (/** @type {{ node: number }} */ span) => span.node === node;
    if (moment.nodes[node].state === null) return game.awaitsReplacement(node) ? "destroyed" : "down";
    if (moment.nodes[node].doomed) return "crashes at its next sync";
    if (game.isPaused(node)) return "paused";
    if (moment.rebuilding === node) return "rebuilding";

    /** @type {number[] | undefined} */
    const listeners = game.spans("lying").find(isOwn)?.["heard-by"];
    if (listeners) return listeners.length ? `liar, heard by ${listeners.map((peer) => names[peer]).join(", ")}` : "silent liar";

    // A plan sets its clocks before the trace begins.
    const skews = moment.plan.faults.filter((/** @type {any} */ { fault }) => fault === "skew");
    return [...game.spans("skewed"), ...skews].some(isOwn) ? "wrong clock" : "";
  }

  /** A node's latest request and its response, in words. @param {any} game @param {number} node */
  function latestCall({ moment: { trace, waiting } }, node) {
    /** @type {{ node: number, client: object, request: string, response: string | null }[]} */
    const calls = [...trace.calls].reverse();
    const call = calls.find((call) => call.node === node);
    if (!call) return undefined;

    const isCaller = (/** @type {object} */ client) => JSON.stringify(client) === JSON.stringify(call.client);
    const isWaiting = waiting.some(isCaller) && calls.find(({ client }) => isCaller(client)) === call;
    const response = call.response ? make("b", {}, sayResponse(call)) : make("em", {}, isWaiting ? "waiting" : "no answer");
    return make("span", { class: "play-call" }, make("span", {}, sayLabel(call.request)), " → ", response);
  }

  /** Shows only the keys of complex entries, and says once what most entries have in common. @param {DebugValue[]} entries */
  function abridgedMap(entries) {
    if (entries.every(({ head, items }) => !head && items?.some(({ key, open }) => key || open))) return entries.map(({ key }) => ({ head: sayKey(key) }));

    const texts = entries.map((entry) => say(entry));
    const usual = [...texts].sort()[Math.floor(texts.length / 2)];
    const unusual = entries.filter((_, index) => texts[index] !== usual);
    if (entries.length <= 3 || 2 * unusual.length >= entries.length) return entries;
    return [...unusual, { key: unusual.length ? "others" : "all", head: usual }];
  }

  /** Leaves out the names of structs, and the fields beside a `value`. @param {DebugValue} value @returns {DebugValue} */
  function abridged(value) {
    /** @type {DebugValue} */
    const { items: all, ...whole } = unwrapped(value);
    if (!all) return whole;
    const items = all.map(abridged);
    if (!value.head && items[0]?.key) return { ...whole, items: abridgedMap(items) };

    const content = items.find(({ key }) => key === "value");
    if (content) return { ...content, key: whole.key };
    return { ...whole, head: whole.open === "{" && items.length > 1 ? "" : whole.head, items };
  }

  /** @param {string | null | undefined} state @param {string[]} names @param {string[]} [keys] */
  function summary(state, names, keys) {
    /** @type {DebugValue[]} */
    const chosen = fieldsOf(state ?? "", names, keys);
    /** @type {DebugValue[]} */
    const fields = chosen.length ? chosen : fieldsOf(state ?? "", names);
    const isStruct = (/** @type {DebugValue} */ { head, open }) => head && open === "{";
    return fields
      .flatMap((field) => (isStruct(field) && (fields.length === 1 || !unwrapped(field).head) ? (field.items ?? []) : field))
      .map((field) => ({ key: field.key ? sayKey(field.key) : "", text: say(abridged(field)).slice(0, LONGEST_FIELD) }));
  }

  /** A node's disk as one more field, unless it is empty. @param {BoardMoment["nodes"][0] | undefined} node @param {string[]} names */
  function diskField(node, names) {
    const entries = (node?.disk ?? []).map(([key, text, isSynced]) => {
      const [value] = values(text ?? "", names);
      return `${key}: ${value ? say(abridged(value)) : ""}${isSynced ? "" : " (not synced)"}`;
    });
    return entries.length ? [{ key: "on disk", text: entries.join(", ").slice(0, LONGEST_FIELD) }] : [];
  }

  /** Everything inside a value, at any depth. @param {DebugValue} value @returns {DebugValue[]} */
  const partsOf = ({ items = [] }) => items.flatMap((item) => [item, ...partsOf(item)]);

  /**
   * The entries of a node's disk that the page has chosen. If an entry contains one of the page's fields, only that is shown.
   * @param {BoardMoment["nodes"][0] | undefined} node
   * @param {string[]} names
   * @param {string[]} keys
   */
  function chosenEntries(node, names, keys) {
    return keys.flatMap((choice) => choice.match(/^disk:(.+)/)?.[1] ?? []).map((key) => {
      const stored = node?.disk.find(([name]) => name === key)?.[1];
      const [whole] = values(stored ?? "None", names);
      const shown = partsOf(whole).find(({ key }) => keys.some((field) => key === `"${field}"`)) ?? whole;
      // Guides write the entry `accepted/x` as `accepted[x]`.
      return { key: key.replace(/\/(.*)/, "[$1]"), text: say(abridged(shown)).slice(0, LONGEST_FIELD) };
    });
  }

  /**
   * The contents of a node's button, and its description for screen readers.
   * @param {any} game
   * @param {number} node
   * @param {BoardMoment} before fields that have changed since then are marked
   * @param {string[]} [keys] the fields that the page has chosen
   * @param {boolean} [showsDisk]
   */
  function card(game, node, before, keys, showsDisk) {
    const { names, moment } = game;
    const fieldsAt = (/** @type {BoardMoment} */ { nodes }) => {
      const entries = chosenEntries(nodes[node], names, keys ?? []);
      return entries.length ? entries : summary(nodes[node]?.state, names, keys);
    };
    const all = fieldsAt(moment).filter(({ key, text }) => !["node", "id", "me"].includes(key) || text !== names[node]);
    const old = fieldsAt(before);
    if (showsDisk) {
      all.push(...diskField(moment.nodes[node], names));
      old.push(...diskField(before.nodes[node], names));
    }
    const best = [...all].sort((a, b) => interest(b) - interest(a)).slice(0, MOST_FIELDS);
    const [longest] = [...best].sort((a, b) => b.text.length - a.text.length);
    const lines = all.filter((field) => best.includes(field)).map((shown) => {
      const { key, text } = shown;
      const isSame = old.some((field) => field.key === key && field.text === text);
      return make("span", { class: shown === longest && "play-is-longest" }, key && make("span", { class: "play-key" }, `${key} `), make(isSame ? "b" : "mark", {}, text));
    });

    const [status, call] = [condition(game, node), latestCall(game, node)];
    const isLarge = best.length === 1 && best[0].text.length < 6 && best[0].key.length < 7 && best[0].text !== "none";
    const body = make(
      "span",
      { class: "play-body" },
      make("span", { class: "play-head" }, make("b", {}, names[node]), " ", status && make("span", {}, status)),
      make("span", { class: `play-facts${isLarge ? " play-is-large" : ""}` }, ...lines.flatMap((line) => [" ", line])),
      " ",
      call,
    );
    const facts = [status, ...[...lines, call].map((line) => line?.textContent)];
    return { parts: [body], label: `${names[node]}: ${facts.filter(Boolean).join(", ")}` };
  }

  Object.assign(shared, { card, condition, latestCall });
})();
