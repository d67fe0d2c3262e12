// @ts-check
// The drawing of a board: a button for each node, the links between them, and the messages on the links.
(() => {
  "use strict";
  const shared = /** @type {any} */ (globalThis).Faultline;
  const { Packets, boxOf, card, colored, disc, fill, grid, hue, make, overlap, part, ring } = shared;

  /** The style sheet has a size of node for rings of up to so many nodes. More nodes stand in rows, and show only their names. */
  const SIZES = [2, 3, 6, 10];

  /** @param {number} count */
  const pairs = (count) => [...Array(count).keys()].flatMap((a) => [...Array(a).keys()].map((b) => [a, b]));
  /** @param {BoardPoint} from @param {BoardPoint} to @param {string} [look] */
  const link = (from, to, look = "") => make("path", { class: `play-link ${look}`, d: `M${from.x} ${from.y}L${to.x} ${to.y}` });

  class Network {
    /** @param {number} count */
    static fitsRing = (count) => SIZES.some((most) => count <= most);

    /** @type {BoardBox[]} */
    centers = [];
    /** @type {HTMLElement[]} */
    buttons = [];
    nodes = part("nodes");
    links = make("g");
    table = part("beside");
    hint = part("hint");
    badge = part("corner");

    /** @param {any} board */
    constructor(board) {
      this.board = board;
      this.packets = new Packets(board, this);
      this.more = make("button", { type: "button", class: "play-more", hidden: true, onclick: () => board.folds.showMessages() });
      const wires = make("svg", { class: "play-wires", "aria-hidden": "true" }, this.links, this.packets.trails);
      this.area = part("area", wires, this.hint, this.more, this.badge, this.nodes, this.packets.layer);
      this.element = part("drawing", this.area, this.table);

      new ResizeObserver(() => {
        if (!board.game || this.size === this.measure()) return;
        // After any step that is in progress.
        board.enqueue(() => board.said);
      }).observe(this.area);
    }

    measure() {
      return `${this.area.offsetWidth} ${this.area.offsetHeight} ${this.board.game.names} ${Boolean(this.board.view)}`;
    }

    /** In a consensus protocol, a color stands for a term or ballot. Elsewhere, it stands for a node. @param {number} node */
    colorOf(node) {
      const { view } = this.board;
      return view ? colored(view.nodes[node].color) : hue(node);
    }

    /** @param {BoardMoment} before @param {boolean} isAnimated */
    draw(before, isAnimated) {
      const { game, view } = this.board;
      this.drawNodes(before);
      fill(this.table, ...(view?.table ? grid(game, view.table) : []));
      const newest = [...this.table.querySelectorAll("td:has(.play-cell)")].sort((a, b) => b.cellIndex - a.cellIndex)[0];
      const scroller = newest?.closest(".play-grid");
      scroller?.scrollTo(newest.offsetLeft - scroller.clientWidth * 0.65, 0);

      if (this.size !== this.measure()) {
        this.packets.clear();
        this.arrange();
      }
      this.size = this.measure();
      this.centers = this.boxes(".play-body");
      this.drawLinks();
      const hidden = this.packets.draw(this.boxes(".play-body, .play-caption, .play-hint, .play-corner"), isAnimated ? before : undefined);
      Object.assign(this.more, { hidden: !hidden, textContent: `${hidden} more in flight` });
    }

    /** @param {string} selector @returns {BoardBox[]} */
    boxes(selector) {
      return [...this.area.querySelectorAll(selector)].map((part) => boxOf(part, this.area));
    }

    /** Puts the nodes on a ring if it has room for them and their names, and otherwise in rows. */
    arrange() {
      /** @type {string[]} */
      const names = this.board.game.names;
      const { dataset, style } = this.element;
      style.setProperty("--longest-name", Math.max(...names.map(({ length }) => length)));
      style.setProperty("--most-columns", Math.ceil(Math.sqrt(1.6 * names.length)));
      dataset.size = SIZES.find((most) => names.length <= most) ?? "many";

      const cards = this.boxes(".play-card");
      const isCrowded = cards.some((card, index) => cards.slice(0, index).some((other) => overlap(card, other, 0)));
      const isCutOff = [...this.nodes.querySelectorAll(".play-head b")].some((name) => name.scrollWidth > name.clientWidth);
      if (isCrowded || isCutOff) dataset.size = "many";
    }

    /** The buttons stay while their contents change, so that neither a tap nor the focus is lost. @param {BoardMoment} before */
    drawNodes(before) {
      const { game, view, keyFields, isOwnCode } = this.board;
      const count = game.moment.nodes.length;
      if (this.buttons.length !== count) {
        this.buttons = ring(count).map((/** @type {BoardPoint} */ { x, y }, /** @type {number} */ node) => {
          const attributes = { type: "button", "data-menu": node, "data-upper": y < 0.5, "aria-haspopup": "dialog" };
          const button = make("button", { ...attributes, onclick: () => this.board.toggleMenu(node) });
          button.style.setProperty("--x", x);
          button.style.setProperty("--y", y);
          return button;
        });
        fill(this.nodes, ...this.buttons);
      }

      this.buttons.forEach((button, node) => {
        const { parts, label } = view ? disc(game, view, node) : card(game, node, before, keyFields, isOwnCode);
        button.className = `play-node ${view ? "play-server" : "play-card"} ${this.colorOf(node)}`;
        button.classList.toggle("play-is-down", game.moment.nodes[node].state === null);
        button.ariaLabel = label;
        fill(button, ...parts);
      });
    }

    drawLinks() {
      /** @type {{ from: number[], to: number[] }[]} */
      const cuts = this.board.game.spans("cut");
      const lines = pairs(this.centers.length).flatMap(([a, b]) => {
        const [from, to] = [this.centers[a], this.centers[b]];
        const isCut = cuts.some(({ from, to }) => (from.includes(a) && to.includes(b)) || (from.includes(b) && to.includes(a)));
        // Between rows, the links would hide the messages.
        if (!isCut) return this.element.dataset.size === "many" ? [] : link(from, to);
        const cross = `M${(from.x + to.x) / 2} ${(from.y + to.y) / 2}m-5-5l10 10m0-10l-10 10`;
        return [link(from, to, "play-is-cut"), make("path", { class: "play-cross", d: cross })];
      });
      fill(this.links, ...lines);
    }
  }

  /** The picture on a closed board. It shows no state, which could answer the question before it. @param {string[]} names */
  function still(names) {
    const width = Math.max(56, 18 + 8 * Math.max(...names.map(({ length }) => length)));
    /** @type {BoardPoint[]} */
    const centers = ring(names.length).map((/** @type {BoardPoint} */ { x, y }) => ({ x: 2 + width / 2 + x * (296 - width), y: 24 + y * 132 }));
    const nodes = centers.map(({ x, y }, node) =>
      make(
        "g",
        { class: hue(node), transform: `translate(${x} ${y})` },
        make("rect", { x: -width / 2, y: -20, width, height: 40, rx: 10 }),
        make("text", { y: 5 }, names[node]),
      ),
    );
    const envelopes = centers.slice(1).map(({ x, y }) => {
      const d = `M${(x + centers[0].x) / 2} ${(y + centers[0].y) / 2}m-11-8h22v16h-22zl11 9l11-9`;
      return make("path", { class: `play-envelope ${hue(0)}`, d });
    });
    const links = pairs(names.length).map(([a, b]) => link(centers[a], centers[b]));
    return make("svg", { class: "play-still", viewBox: "0 0 300 180", role: "img", "aria-label": `A network of ${names.join(", ")}` }, ...links, ...envelopes, ...nodes);
  }

  Object.assign(shared, { Network, still });
})();
