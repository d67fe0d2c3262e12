// @ts-check
// Lets a board run by itself, for as long as the reader can see it.
(() => {
  "use strict";
  const shared = /** @type {any} */ (globalThis).Faultline;

  /** Takes some steps. Returns the milliseconds until it is called again, or 0 to stop. @typedef {() => Promise<number>} Script */

  const PACE = 1150; // milliseconds
  /** Each move of an answer has a sentence that the reader needs time for. */
  const ANSWER_PACE = 1800;
  /** Every step replays the whole run, so a board that nobody stops must stop by itself. */
  const MOST_STEPS = 300;

  /** Takes the next step, and delivers the other messages that arrive at the same time. @param {any} game */
  async function advance(game) {
    const sent = game.moment.trace.messages.length;
    const isAlongside = (/** @type {any} */ event) => event?.kind === "message" && event.message < sent && event.at <= game.moment.now;
    do await game.next().take();
    while (!game.next().why && isAlongside(game.moment.pending[0]));
  }

  /**
   * A request that keeps a run going. Requests with a value come first, because they usually write. Then the nodes take turns.
   * @param {any} game
   * @param {number[]} [nodes] the nodes that may get it
   */
  function someRequest(game, nodes = [...game.members.keys()]) {
    /** @type {{ node: number, request: string }[]} */
    const calls = game.moment.trace.calls;
    const choices = nodes.flatMap((node) => {
      /** @type {{ label: string, why?: string, isSuggested: boolean, take: () => Promise<void> }[]} */
      const requests = game.requests(node);
      const turns = calls.filter((call) => call.node === node).length;
      const rank = (/** @type {string} */ label) => Number(!/\d/.test(label)) + Number(calls.some(({ request }) => request === label));
      return requests.filter(({ why, isSuggested }) => isSuggested && !why).map((step) => ({ ...step, turns, rank: rank(step.label) }));
    });
    return choices.sort((a, b) => a.rank - b.rank || a.turns - b.turns)[0];
  }

  /** The next move of an answer, the next event, or a request if nothing is pending. @param {any} game */
  function usualStep(game) {
    if (game.followsAnswer) return { take: () => game.index++ };
    return (game.next().why && someRequest(game)) || game.next();
  }

  /** Runs until nothing is pending, or to the end of an answer. @param {any} game @returns {Script} */
  function workingNetwork(game) {
    const last = game.index + MOST_STEPS;
    // In a recorded failure, the order of the steps is the point.
    const isRecorded = game.given.operations?.length > 0;
    return async () => {
      if (game.followsAnswer) {
        game.index++;
        return game.followsAnswer ? ANSWER_PACE : 0;
      }

      const step = usualStep(game);
      if (step.why) return 0;
      await (isRecorded || game.next().why ? step.take() : advance(game));
      return game.next().why || game.index >= last ? 0 : PACE;
    };
  }

  class Playback {
    /** @type {Script | undefined} */
    script;
    timer = 0;
    isInView = true;

    /** @param {any} board */
    constructor(board) {
      this.board = board;
      new IntersectionObserver((entries) => {
        this.isInView = entries[entries.length - 1].isIntersecting;
        this.schedule(PACE / 2);
      }).observe(board.network.element);
      document.addEventListener("visibilitychange", () => this.schedule());
      // A message must not vanish under a finger.
      board.network.area.addEventListener("pointerdown", () => this.schedule());
    }

    /** @param {Script} script */
    start(script, delay = 0) {
      this.script = script;
      this.schedule(delay);
    }

    stop() {
      this.script = undefined;
      clearTimeout(this.timer);
    }

    schedule(delay = PACE) {
      clearTimeout(this.timer);
      if (this.script && this.isInView && !document.hidden) this.timer = window.setTimeout(() => this.board.enqueue(() => this.tick()), delay);
    }

    /** The next tick is scheduled only after this one, so a slow machine plays slower and builds no backlog. */
    async tick() {
      const delay = await this.script?.();
      if (delay) this.schedule(delay);
      else this.stop();
    }
  }

  Object.assign(shared, { ANSWER_PACE, PACE, Playback, advance, someRequest, usualStep, workingNetwork });
})();
