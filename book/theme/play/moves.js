// @ts-check
// Names every step of a game, as in `deliver n0 n1` or `crash n2 now`, so that a page or an address can describe a position.
(() => {
  "use strict";
  const shared = /** @type {any} */ (globalThis).Faultline;

  /** @typedef {{ why?: string | false, take: () => Promise<unknown>, move?: string, label?: string }} Step */
  /** @typedef {{ kind: string, label: string, node: number, from: number, to: number, message: number, key?: object }} Pending */

  const LONGEST_WAIT = 20_000; // milliseconds
  const MOST_DELIVERIES = 200;

  /** Tells apart steps that would have the same name. @template T @param {T} item @param {T[]} alike */
  const ordinal = (item, alike) => (alike.indexOf(item) > 0 ? ` ${alike.indexOf(item) + 1}` : "");

  /** A game in which each moment records the `move` that led to it. */
  class NotatedGame extends shared.Game {
    /** @param {string} move @param {Step} step @returns {Step} */
    named(move, step) {
      const take = async () => {
        const { index } = this;
        await step.take();
        // A step that consists of several others keeps their names.
        if (this.index === index + 1) this.moment.move = move;
      };
      return { ...step, move, take };
    }

    /** The messages in flight, from the oldest. @returns {Pending[]} */
    get messages() {
      /** @type {Pending[]} */
      const pending = this.moment.pending;
      return pending.filter(({ kind }) => kind === "message").sort((a, b) => a.message - b.message);
    }

    /** @returns {Pending[]} */
    get timers() {
      return this.moment.pending.filter((/** @type {Pending} */ { kind }) => kind === "timer");
    }

    /** @param {(number | undefined)[]} nodes */
    list(...nodes) {
      return nodes.flatMap((node) => (node === undefined ? [] : this.names[node])).join(" ");
    }

    /** @param {Pending} event */
    route(event) {
      const alike = this.messages.filter(({ from, to }) => from === event.from && to === event.to);
      return this.list(event.from, event.to) + ordinal(event, alike);
    }

    next() {
      return this.named("next", super.next());
    }

    finish() {
      return this.named("finish", super.finish());
    }

    /** @param {number} micros */
    wait(micros) {
      return this.named(`wait ${micros / 1000}`, super.wait(micros));
    }

    /** @param {Pending} event */
    happen(event) {
      if (event.kind === "message") return this.named(`deliver ${this.route(event)}`, super.happen(event));
      const alike = this.timers.filter(({ node, label }) => node === event.node && label === event.label);
      return this.named(`fire ${this.list(event.node)} ${event.label}${ordinal(event, alike)}`, super.happen(event));
    }

    /** @param {Pending} event */
    lose(event) {
      return this.named(`lose ${this.route(event)}`, super.lose(event));
    }

    /** @param {Pending} event */
    duplicate(event) {
      return this.named(`duplicate ${this.route(event)}`, super.duplicate(event));
    }

    /** @param {number} node @param {number} [peer] */
    cut(node, peer) {
      return this.named(`cut ${this.list(node, peer)}`, super.cut(node, peer));
    }

    /** @param {{ from: number[], to: number[] }} cut */
    heal(cut) {
      return this.named(`heal ${this.list(...cut.from, ...cut.to)}`, super.heal(cut));
    }

    /** @param {number} node */
    setClockAhead(node) {
      return this.named(`clock ${this.list(node)}`, super.setClockAhead(node));
    }

    /** @param {number} node @param {number[]} peers @param {string[]} copies */
    lie(node, peers, copies) {
      return this.named(["lie", this.list(node, ...peers), ...copies].join(" "), super.lie(node, peers, copies));
    }

    /** @param {number} node @param {string} when */
    crash(node, when) {
      return this.named(`crash ${this.list(node)} ${when}`, super.crash(node, when));
    }

    /** @param {number} node */
    destroy(node) {
      return this.named(`destroy ${this.list(node)}`, super.destroy(node));
    }

    /** @param {number} node */
    restart(node) {
      return this.named(`restart ${this.list(node)}`, super.restart(node));
    }

    /** @param {number} node */
    requests(node) {
      /** @type {Step[]} */
      const all = super.requests(node);
      return all.map((step) => {
        const alike = all.filter(({ label }) => label === step.label);
        return this.named(`ask ${this.list(node)} ${step.label}${ordinal(step, alike)}`, step);
      });
    }

    /** The step with this name, if there is one now. @param {string} move @returns {Step | undefined} */
    find(move) {
      const words = move.split(" ");
      const [node, ...peers] = words.map((word) => this.members.indexOf(word)).filter((index) => index >= 0);
      const steps = [
        this.next(),
        this.finish(),
        ...this.timers.map((event) => this.happen(event)),
        ...this.messages.flatMap((event) => [this.happen(event), this.lose(event), this.duplicate(event)]),
        ...this.spans("cut").map(this.heal, this),
      ];
      if (/^[1-9]\d*$/.test(words[1])) steps.push(this.wait(1000 * Math.min(Number(words[1]), LONGEST_WAIT)));
      if (node !== undefined) {
        const copies = ["first", "second"].filter((copy) => words.includes(copy));
        steps.push(...this.requests(node), this.cut(node, peers[0]), this.setClockAhead(node), this.lie(node, peers, copies));
        if (this.moment.nodes[node].state === null) steps.push(this.restart(node));
        else steps.push(this.destroy(node), ...["now", "before", "after"].map((when) => this.crash(node, when)));
      }
      return steps.find((step) => step.move === move);
    }

    /**
     * Plays moves that are separated by semicolons, and throws at the first one that is impossible.
     * @param {string} moves
     */
    async play(moves) {
      for (const move of moves.split(";").flatMap((text) => text.trim() || [])) {
        const [verb, ...group] = move.split(" ");
        if (verb === "exchange") {
          await this.exchange(group);
          continue;
        }
        const step = this.find(move);
        if (!step || step.why) throw new Error(`The move “${move}” is not possible here. ${step?.why ?? "The board stops before it."}`);
        await step.take();
      }
    }

    /**
     * Delivers the messages among these nodes until none is left, and loses all others.
     * @param {string[]} group
     */
    async exchange(group) {
      for (let count = 0; this.messages.length > 0 && !this.over; count++) {
        if (count === MOST_DELIVERIES) throw new Error("These nodes never stop sending messages. Deliver them one by one.");
        const inside = this.messages.find(({ from, to, key }) => !key || [from, to].every((node) => group.includes(this.names[node])));
        await (inside ? this.play(`deliver ${this.route(inside)}`) : this.play(`lose ${this.route(this.messages[0])}`));
      }
    }
  }

  shared.NotatedGame = NotatedGame;
})();
