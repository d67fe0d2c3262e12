// @ts-check
// The folded parts of a board: everything that is pending, the state of all nodes, and the history. Each is drawn only while open.
(() => {
  "use strict";
  const shared = /** @type {any} */ (globalThis).Faultline;
  const { fill, healButton, make, messageRow, part, sayLabel, stateOf, time, timeline, timerButton } = shared;

  const KEYS = [
    ["↑ ↓", "choose a node or message"],
    ["Enter", "open the node, or deliver the message"],
    ["Space", "open the message"],
    ["x", "lose"],
    ["d", "duplicate"],
    ["← →", "undo, redo"],
    ["n", "step"],
    ["g", "play or pause"],
  ];

  class Folds {
    flight = make("div", { class: "play-flight fl-box" });
    states = part("states");
    lanes = part("tools");
    count = part("count");
    timeline = make("div", { class: "play-timeline fl-box", tabindex: 0, role: "group", "aria-label": "History" });

    /** @param {any} board */
    constructor(board) {
      this.board = board;
      const visit = (/** @type {{ target: HTMLInputElement }} */ { target }) => board.act(board.visit(Number(target.value)).take);
      this.slider = make("input", { type: "range", min: 0, "aria-label": "Event", oninput: visit });

      /** @param {string} title @param {Element[]} contents */
      const fold = (title, ...contents) => make("details", { ontoggle: () => board.game && this.draw() }, make("summary", {}, title), ...contents);
      const keys = fold("Keys", part("tools", ...KEYS.map(([key, text]) => make("span", {}, make("kbd", {}, key), ` ${text}`))));
      keys.className = "play-keys";
      const history = fold("History", part("tools", this.count, this.slider), this.lanes, this.timeline);
      this.element = part("folds", fold("Messages and timers", this.flight), fold("State", this.states), history, keys);
    }

    showMessages() {
      this.flight.parentElement.open = true;
      this.flight.previousElementSibling.focus();
    }

    draw() {
      const { board } = this;
      const nodes = [...board.game.moment.nodes.keys()];
      const state = (/** @type {number} */ node) =>
        make("div", { class: "fl-box", role: "group", tabindex: 0, "aria-label": board.game.names[node] }, board.name(node), stateOf(board, node, board.fields));
      const scrolled = [...this.states.children].map(({ scrollTop }) => scrollTop);

      fill(this.flight, ...(this.flight.parentElement.open ? this.pendingLines() : []));
      fill(this.states, ...(this.states.parentElement.open ? nodes.map(state) : []));
      scrolled.forEach((top, node) => this.states.children[node]?.scrollTo(0, top));
      if (this.timeline.parentElement.open) this.drawHistory(nodes);
    }

    pendingLines() {
      const { board } = this;
      /** @type {{ now: number, pending: { kind: string, label: string, node: number, message: number, at: number }[] }} */
      const { pending, now } = board.game.moment;
      const of = (/** @type {string} */ kind) => pending.filter((event) => event.kind === kind);
      const messages = of("message").sort((a, b) => a.message - b.message);
      return [
        ...board.game.spans("cut").map((/** @type {object} */ cut) => part("timer", healButton(board, cut))),
        ...messages.map((message) => messageRow(board, message)),
        !messages.length && make("em", {}, "No message is in flight."),
        ...of("request").slice(0, 2).map(({ node, label, at }) => part("timer", board.name(node), `will receive the request “${sayLabel(label)}” in ${time(at - now)}`)),
        ...of("timer").map((timer) => part("timer", board.name(timer.node), timerButton(board, timer))),
      ];
    }

    /** @param {number[]} nodes */
    drawHistory(nodes) {
      const { board } = this;
      /** @type {{ history: BoardMoment[], index: number, moment: BoardMoment }} */
      const { history, index, moment } = board.game;
      const visit = (/** @type {number} */ event) => board.act(board.visit(history.findIndex(({ trace }) => trace.events.length > event)).take);
      Object.assign(this.slider, { max: history.length - 1, value: index });
      fill(this.count, `event ${index}`);
      fill(this.lanes, ...nodes.map((node) => board.name(node)));
      fill(this.timeline, ...timeline(board.labeled(moment), visit));
      this.timeline.scrollTop = this.timeline.scrollHeight;
    }
  }

  shared.Folds = Folds;
})();
