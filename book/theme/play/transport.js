// @ts-check
// The buttons below the drawing. They are never replaced, so that no tap is lost while the board is playing.
(() => {
  "use strict";
  const shared = /** @type {any} */ (globalThis).Faultline;
  const { make, part, usualStep, workingNetwork } = shared;

  /** @typedef {{ why?: string | false, take: () => unknown }} Step */

  const ICONS = {
    play: "M4 2.5v11l9-5.5z",
    pause: "M4 3h2v10H4zM10 3h2v10h-2z",
    step: "M3 3.5v9L9.5 8zM13 3v10",
    undo: "M6 2.5L2.5 6L6 9.5M3 6h6.5a3.7 3.7 0 0 1 0 7.5H7",
    redo: "M10 2.5L13.5 6L10 9.5M13 6H6.5a3.7 3.7 0 0 0 0 7.5H9",
    restart: "M2.5 2v4h4M3 6a5.5 5.5 0 1 1 0 4.5",
  };
  const WAITS = { "+100 ms": 100_000, "+1 s": 1_000_000 };

  /** Returns the row of buttons, and a function that updates them. @param {any} board */
  shared.transport = (board) => {
    /** @type {(() => void)[]} */
    const updates = [];

    /** @param {string} text @param {{ icon?: keyof typeof ICONS, key?: string, does?: string }} look @param {() => Step} step */
    function control(text, { icon, key, does = text }, step) {
      const picture = icon && make("svg", { viewBox: "0 0 16 16", "aria-hidden": "true" }, make("path", { d: ICONS[icon] }));
      const attributes = { type: "button", class: `play-to-${icon ?? "wait"}`, "aria-label": text, "aria-keyshortcuts": key };
      const button = make("button", attributes, picture, make("span", {}, text));
      button.onclick = () => board.act(() => board.attempt(step()));
      updates.push(() => {
        const { why } = step();
        Object.assign(button, { ariaDisabled: why ? "true" : null, title: why || does });
      });
      return button;
    }

    /** @returns {Step} */
    function start() {
      const { game, playback, demo } = board;
      if (demo) return { take: () => playback.start(demo) };
      return board.stages?.play() ?? { why: usualStep(game).why, take: () => playback.start(workingNetwork(game)) };
    }

    const play = control("Play", { icon: "play", key: "g", does: "Run the network, or pause it" }, start);
    play.classList.add("play-main");
    play.onclick = () => {
      const wasPlaying = board.playback.script;
      board.pause(() => wasPlaying || board.attempt(start()));
    };
    updates.push(() => {
      const isPlaying = board.playback.script;
      play.ariaLabel = play.lastChild.textContent = isPlaying ? "Pause" : "Play";
      play.querySelector("path").setAttribute("d", isPlaying ? ICONS.pause : ICONS.play);
    });

    const element = part(
      "transport",
      play,
      control("Step", { icon: "step", key: "n", does: "Do what a working network would do next" }, () => board.stages?.step() ?? usualStep(board.game)),
      ...Object.entries(WAITS).map(([text, micros]) => control(text, { does: "Let this much time pass, while messages arrive by themselves" }, () => board.game.wait(micros))),
      control("Undo", { icon: "undo", key: "ArrowLeft" }, () => board.visit(board.game.index - 1)),
      control("Redo", { icon: "redo", key: "ArrowRight" }, () => board.visit(board.game.index + 1)),
      control("Start over", { icon: "restart" }, () => ({ take: () => board.game.start() })),
    );
    return { element, draw: () => updates.forEach((update) => update()) };
  };
})();
