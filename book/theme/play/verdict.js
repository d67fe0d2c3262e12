// @ts-check
// Says whether the promises of a scenario hold, and how a run fails.
(() => {
  "use strict";
  const shared = /** @type {any} */ (globalThis).Faultline;
  const { make, part, sayFailure, saySentence } = shared;

  /** The title of each kind of failure, and the warning before it happens. @type {Record<string, string[]>} */
  const FAILURES = {
    broken: ["Promise broken", "the promise breaks later in this run"],
    panic: ["A node panics", "a node panics"],
    storm: ["Message storm", "the messages never stop"],
    todo: ["Not implemented yet", "a node reaches a todo!"],
  };
  /** @type {Record<string, string>} */
  const PROMISE = { holds: "✓ holds", kept: "✓ kept", doomed: "! will fail", failed: "✗ broken", open: "not checked" };
  const GOAL = { ...PROMISE, holds: "not yet", kept: "missed", failed: "reached" };

  /** @param {any} board @param {number} index 0 for the scenario's promise, and then its invariants @returns {string} */
  function standing({ game, isBroken }, index) {
    const { failure } = game.moment;
    if (failure && failure.kind !== "broken") return "open";
    if (failure && index > 0 && index - 1 !== failure.invariant) return "holds";
    return isBroken ? "failed" : game.verdict;
  }

  /** @param {any} board @returns {HTMLElement[]} */
  function promiseLines(board) {
    const { names, about } = board.game;
    const { promise, invariants, isAttack } = about;
    const words = isAttack ? /** @type {typeof PROMISE} */ (GOAL) : PROMISE;
    return [promise, ...invariants].map((text, index) => {
      const state = standing(board, index);
      const badge = make("span", { class: `play-badge play-is-${state}` }, words[state]);
      return part("promise", make("span", {}, make("b", {}, isAttack ? "Goal: " : "Promise: "), saySentence(text, names)), badge);
    });
  }

  /** @param {any} board */
  function outcomeLines(board) {
    const { game } = board;
    const { verdict, excesses } = game;
    if (verdict !== "doomed" && verdict !== "failed") return [];

    const { kind, text, place } = game.moment.failure;
    const [title, warning] = FAILURES[kind];
    const skip = verdict === "doomed" && board.button("Skip to the end", game.finish());
    // A stage has its own narration.
    if (skip && !board.isBroken && game.moment.partOf) return [];
    if (skip && !board.isBroken) return [make("span", {}, `If you stop interfering, ${warning}. `), skip];

    const isUnfair = kind === "broken" && excesses.length > 0;
    return [
      make("b", {}, `✗ ${title}`),
      skip && !game.isProven && ". If the network works from here on, the run ends like this:",
      // A panic's message is the reader's own text.
      make("pre", {}, kind === "broken" ? sayFailure(text, game.names) : [text, place].filter(Boolean).join("\n")),
      skip,
      isUnfair && part("caveat", `You ${excesses.join(", and ")}. This scenario does not go that far, so even a correct design may fail here.`),
      board.praise && !isUnfair && part("praise", ...board.praise()),
    ];
  }

  /** The reader's assertion that the run has broken so far, if any. @param {any} board */
  function assertionLines({ game: { moment } }) {
    return moment.assertion ? [make("b", {}, "! An assertion is broken"), make("pre", {}, moment.assertion)] : [];
  }

  Object.assign(shared, { assertionLines, outcomeLines, promiseLines });
})();
