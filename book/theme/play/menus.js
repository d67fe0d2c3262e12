// @ts-check
// What a tap opens: the requests, timers, faults and state of a node, or the contents and fates of a message.
(() => {
  "use strict";
  const shared = /** @type {any} */ (globalThis).Faultline;
  const { boxOf, condition, idOf, latestCall, make, part, sayLabel, sayMessage, shortened, stateLines, time } = shared;

  /** @typedef {{ kind: string, label: string, node: number, from: number, to: number, earliest: number, isCopy?: boolean }} Pending */
  /** @typedef {{ from: number[], to: number[], "both-ways": boolean }} Cut */

  const COPIES = { first: ["first"], second: ["second"], both: ["first", "second"], neither: [] };
  const MARGIN = 6;
  const MOST_NAMES = 10;

  /** @param {string} title @param {unknown[]} items */
  const section = (title, items) => items.some(Boolean) && part("section", part("title", title), part("tools", ...items));
  /** @param {string} title @param {unknown[]} items */
  const folded = (title, items) => items.some(Boolean) && make("details", {}, make("summary", {}, title), part("tools", ...items));

  /** A message with its buttons. @param {any} board @param {Pending} message */
  function messageRow(board, message) {
    const { game } = board;
    const { name, details, text } = sayMessage(message, game.names, board.fields);
    const route = `from ${game.names[message.from]} to ${game.names[message.to]}`;
    /** @param {string} verb @param {object} step @param {object} attributes */
    const button = (verb, step, attributes) =>
      board.button(verb, step, { "data-id": verb + idOf(message), "aria-label": `${verb} ${text} ${route}`, ...attributes });
    return part(
      "message",
      part("letter", board.name(message.from), " → ", board.name(message.to), " ", make("b", {}, name), ` ${details}`, message.isCopy && make("em", {}, " duplicate")),
      part(
        "fates",
        button("Deliver", game.happen(message), { class: "play-main" }),
        button("Lose", game.lose(message), { "aria-keyshortcuts": "x" }),
        button("Duplicate", game.duplicate(message), { "aria-keyshortcuts": "d" }),
      ),
    );
  }

  /** @param {any} board @param {Pending} timer */
  function timerButton(board, timer) {
    const { game } = board;
    const text = `Fire ${sayLabel(timer.label)}`;
    const left = timer.earliest - game.moment.now;
    const button = board.button(text, game.happen(timer), { "data-id": idOf(timer), "aria-label": `${text} at ${game.names[timer.node]}` });
    return make("span", {}, button, make("em", {}, left > 0 ? ` due in ${time(left)}` : " due now"));
  }

  /** @param {any} board @param {Cut} cut */
  function healButton(board, cut) {
    const named = (/** @type {number[]} */ side) => (side.length > MOST_NAMES ? `${side.length} nodes` : side.map((node) => board.game.names[node]).join(", "));
    const [from, to] = [cut.from, cut.to].map(named);
    return board.button(cut["both-ways"] ? `Heal the cut between ${from} and ${to}` : `Heal the cut from ${from} to ${to}`, board.game.heal(cut));
  }

  /** @param {any} board @param {number} node */
  function requestButtons(board, node) {
    /** @type {{ label: string, isSuggested: boolean }[]} */
    const all = board.game.requests(node);
    /** @param {typeof all[0]} request */
    const button = (request) => {
      const text = sayLabel(request.label);
      return board.button(text, request, { class: request.isSuggested && "play-main", "aria-label": `Send ${text} to ${board.game.names[node]}` });
    };
    return { usual: all.filter(({ isSuggested }) => isSuggested).map(button), more: all.filter(({ isSuggested }) => !isSuggested).map(button) };
  }

  /** @param {any} board @param {number} node @param {number[]} peers */
  function lieButtons(board, node, peers) {
    const { game } = board;
    const choices = (/** @type {number} */ peer) =>
      Object.entries(COPIES).map(([text, copies]) => board.button(text, game.lie(node, [peer], copies), { "aria-label": `${game.names[peer]} hears ${text}` }));
    return [
      make("em", {}, "Lie: run two copies. Which does each node hear?"),
      ...peers.map((peer) => part("tools", board.name(peer), ...choices(peer))),
      board.button("Fall silent", game.lie(node, peers, [])),
    ];
  }

  /** @param {any} board @param {number} node */
  function faultButtons(board, node) {
    const { game } = board;
    const { faults } = game.about;
    const names = game.members;
    // The first copy of a liar has the buttons for both.
    if (game.idOf(node) !== node) return { usual: [], more: [] };

    /** @type {Cut[]} */
    const cuts = game.spans("cut");
    const heals = cuts.filter(({ from, to }) => [...from, ...to].includes(node)).map((cut) => healButton(board, cut));
    if (game.moment.nodes[node].state === null) {
      const text = game.awaitsReplacement(node) ? "Start a replacement" : "Restart";
      return { usual: [board.button(text, game.restart(node), { class: "play-main" }), ...heals], more: [] };
    }

    const peers = [...names.keys()].filter((peer) => peer !== node);
    const crash = (/** @type {string} */ text, /** @type {string} */ when) => faults.crashes > 0 && board.button(text, game.crash(node, when));
    return {
      usual: [
        crash("Crash", "now"),
        faults.machineLosses > 0 && board.button("Destroy the machine", game.destroy(node)),
        peers.length > 0 && board.button("Cut off", game.cut(node)),
        ...heals,
        faults.skew > 0 && !game.setClockAhead(node).why && board.button("Set the clock ahead", game.setClockAhead(node)),
        ...(faults.liars ? lieButtons(board, node, peers) : []),
      ],
      more: [
        crash("Crash before its next sync", "before"),
        crash("Crash after its next sync", "after"),
        faults.crashes > 0 && make("em", {}, "A sync makes writes to the disk safe."),
        ...peers.map((peer) => board.button(`Block messages to ${names[peer]}`, game.cut(node, peer))),
        faults.skew > 0 && game.setClockAhead(node).why && board.button("Set the clock ahead", game.setClockAhead(node)),
      ],
    };
  }

  /** A node's memory and disk, with the last step's changes marked. @param {any} board @param {number} node @param {string[]} [keys] */
  function stateOf({ game }, node, keys) {
    const now = game.moment.nodes[node];
    const before = game.history[game.index - 1]?.nodes[node] ?? now;
    // A disk matters only where nodes crash, or lose it.
    const { crashes, machineLosses } = game.about.faults;
    const shown = (/** @type {object} */ state) => (keys && !crashes && !machineLosses ? { ...state, disk: [] } : state);
    return part("state", ...stateLines(shown(now), shown(before), game.names, keys));
  }

  /** @param {any} board @param {number} node */
  function nodeMenu(board, node) {
    const { game } = board;
    const { state } = game.moment.nodes[node];
    const [requests, faults] = [requestButtons(board, node), faultButtons(board, node)];
    /** @type {Pending[]} */
    const timers = game.moment.pending.filter((/** @type {Pending} */ event) => event.kind === "timer" && event.node === node);
    return [
      part("about", board.name(node), make("em", {}, condition(game, node)), latestCall(game, node)),
      state !== null && section("Send a request", requests.usual),
      section("Skip ahead to a timeout", timers.map((timer) => timerButton(board, timer))),
      section("Faults", faults.usual),
      part("folds", state !== null && folded("More requests", requests.more), folded("More faults", faults.more)),
      part("title", "In memory"),
      stateOf(board, node),
      board.isOwnCode && state && folded("As Rust prints it", [make("code", {}, shortened(state))]),
    ];
  }

  /** Opens the menu of a node's number or a message's id below its button. @param {any} board @param {number | string} id @param {HTMLElement} anchor */
  function openMenu(board, id, anchor) {
    const isNode = typeof id === "number";
    const contents = isNode ? nodeMenu(board, id) : [messageRow(board, board.network.packets.drawn.get(id).message)];
    const close = make("button", { type: "button", class: "play-close", "aria-label": "Close", onclick: () => board.toggleMenu(id) }, "×");
    const label = isNode ? board.game.names[id] : anchor.ariaLabel;
    const menu = make("div", { class: "play-menu fl-box", role: "dialog", "aria-label": label }, ...contents, close);
    const frame = board.network.element;
    frame.append(menu);

    const { x, y, height } = boxOf(anchor, frame);
    const left = Math.max(MARGIN, Math.min(x - menu.offsetWidth / 2, frame.offsetWidth - menu.offsetWidth - MARGIN));
    Object.assign(menu.style, { left: `${left}px`, top: `${y + height / 2 + MARGIN}px` });
    // Scrolling to the menu would move the drawing out of view.
    if (menu.getBoundingClientRect().bottom > innerHeight) menu.style.top = `${Math.max(-40, y - height / 2 - MARGIN - menu.offsetHeight)}px`;
    menu.scrollIntoView({ block: "nearest" });
    return menu;
  }

  Object.assign(shared, { healButton, messageRow, openMenu, stateOf, timerButton });
})();
