// Puts the reader's own nodes on the board. Their suite runs behind the server that sent this page.
(() => {
  "use strict";
  const { Board, Game, decode, encode, make, protocols } = Faultline;
  const STOPPED = "`cargo checker play` has stopped. Run it again to get a new page.";
  const notice = document.querySelector(".play-notice");

  const post = (path, body) =>
    fetch(path, { method: "POST", body }).then(
      (response) => response.text(),
      () => Promise.reject(new Error(STOPPED)),
    );
  const call = async (path, body) => decode(await post(path, body));

  // The best scenario to begin with has clients, fits on the screen, and allows many kinds of faults.
  function appeal({ game: { about, deck } }) {
    const { loss, duplication, delay, crashes } = about.faults;
    return (
      10 * (deck.length > 0) -
      10 * (about.names.length > 5) +
      loss +
      duplication +
      (delay > 0) +
      2 * (crashes > 0) -
      about.names.length / 10
    );
  }

  // A milestone builds up to its last scenario. Smaller clusters may only repeat the milestones before it.
  function opening(scenarios, isMilestone) {
    const last = isMilestone && scenarios.findLast(({ game }) => game.deck.length > 0 && game.about.names.length <= 10);
    return last || scenarios.toSorted((a, b) => appeal(b) - appeal(a))[0];
  }

  async function keep(board) {
    const { plan } = board.game.moment;
    const { path, commands } = await call(`keep/${plan.scenario}`, encode(plan));
    const lines = commands.flatMap(([label, command]) => [make("dt", {}, label), make("dd", {}, make("code", {}, command))]);
    return make("div", { class: "play-kept" }, `Saved as ${path}`, make("dl", {}, ...lines));
  }

  async function start() {
    const exercise = await call("build");
    document.title = `${exercise.id} · You are the network`;
    document.querySelector(".fl-kicker").textContent = `${exercise.id} · reload this page after you change your code`;
    const scenarios = [];
    for (const scenario of exercise.scenarios) {
      const suite = (question) => post(`ask/${scenario.test}`, question);
      const gameOf = (cluster) => Game.of(suite, cluster, { followsKeys: exercise.isMilestone });
      const [game, larger] = [await gameOf({}), await gameOf({ "five-nodes": true })];
      // Scenarios that only call functions have no network.
      if (game.about.names.length > 0) scenarios.push({ ...scenario, id: scenario.test, game });
      if (larger.about.names.length !== game.about.names.length)
        scenarios.push({ ...scenario, id: `${scenario.test}-5`, game: larger, failed: false });
    }
    const size = ({ length }) => (length === 1 ? "1 node" : `${length} nodes`);
    const options = scenarios.map(({ id }) => make("option", { value: id }));
    const select = make("select", { onchange: () => (location.hash = `scenario=${select.value}`) }, ...options);
    const board = new Board(document.querySelector(".play"), make("label", { class: "play-choice" }, "Scenario", select));
    // The run on the board can have another size than its scenario usually has.
    const label = ({ title, game }) => `${title} (${size(game === board.game ? game.members : game.about.names)})`;
    board.onDraw = () => {
      // Even the same text would disturb an open menu.
      for (const [index, text] of scenarios.map(label).entries()) if (options[index].textContent !== text) options[index].textContent = text;
    };
    board.onDraw();
    board.isOwnCode = true;
    board.protocol = protocols.get(exercise.id);
    document.addEventListener("keydown", (event) => event.target === document.body && board.key(event));

    const open = () =>
      board.act(async () => {
        const wanted = location.hash ? Object.fromEntries(new URLSearchParams(location.hash.slice(1))) : exercise.start;
        const named = wanted.scenario + (wanted.plan?.["five-nodes"] ? "-5" : "");
        const { id, test, game, failed } = scenarios.find(({ id }) => id === named) ?? opening(scenarios, exercise.isMilestone);
        const failure = () => call(`failure/${test}`);
        await game.start(wanted.plan ?? (wanted.at && (await failure())), Number(wanted.at ?? 0));
        select.value = id;
        board.seat(game, [
          ...(failed ? [{ text: "Open the last failure", act: async () => game.start(await failure()) }] : []),
          { text: "Keep this run", key: "k", act: () => keep(board) },
        ]);
      });
    addEventListener("hashchange", open);
    await open();
    notice.textContent = "";
  }

  // The server stops when the last of these connections ends.
  const presence = new EventSource("presence");
  presence.onerror = () => {
    presence.close();
    notice.textContent = STOPPED;
  };
  start().catch((error) => (notice.textContent = error.message));
})();
