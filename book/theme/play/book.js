// Replaces the recorded run of every `{{#play}}` with a board. Where WebAssembly cannot be loaded, the recording stays.
(() => {
  "use strict";
  const { Board, StagedGame, compile, decode, demo, guide, make, migrated, part, protocols, still, suiteIn } = Faultline;
  if (typeof WebAssembly === "undefined" || location.protocol === "file:" || location.pathname.endsWith("/print.html")) return;
  // An edition's own `book.toml` may list only some of the board's scripts. Its readers get the recordings.
  if (!still || !migrated) return console.warn("Boards need more scripts. Copy `additional-css` and `additional-js` from Faultline's book/book.toml.");

  const modules = {};
  // mdBook defines `path_to_root`.
  const load = (file) => (modules[file] ??= fetch(path_to_root + file).then(compile));
  const stagesOf = ({ nextElementSibling: next }) => (next?.matches(".play-stages") ? next : undefined);

  async function open(root, place) {
    const { module, exercise, wrong, right, bug, task, plan, fields, open } = place.dataset;
    const list = stagesOf(place);
    const items = [...(list?.children ?? [])];
    const stages = items.map(({ dataset }) => dataset);
    const games = {};
    for (const name of [wrong, right].filter(Boolean))
      await (games[name] = await StagedGame.of(migrated(suiteIn(await load(module), name)))).prepare(list?.dataset ?? {}, stages);
    const showHow = async () => {
      await games[wrong].startAnswer(plan);
      board.network.element.scrollIntoView({ block: "nearest" });
      board.goOn();
    };
    const canShowHow = Boolean(plan || list?.dataset.answer);
    const showMe = { text: "Show me how", act: showHow };
    const select = make(
      "select",
      { onchange: () => board.act(() => seat(select.value)) },
      wrong && make("option", { value: wrong }, `with a bug: ${bug}`),
      make("option", { value: right }, "correct"),
    );
    const praise = () => [
      board.game.isReadersWork
        ? make("span", {}, make("strong", {}, "You broke it! "), `You found the bug that we call “${bug}”.`)
        : make("span", {}, `This is the bug that we call “${bug}”.`),
      board.button("Try the correct design", { take: () => seat(right) }),
    ];
    // Both designs show the same stage, so that the reader can compare them.
    const seat = async (name) => {
      if (board.stages && board.game) await games[name].reach(board.game.currentStage);
      board.seat(games[(select.value = name)], name === wrong && canShowHow ? [showMe] : [], name === wrong && praise);
    };
    root.replaceChildren();
    const board = new Board(root, make("div", { class: "play-task" }, task || "You are the network. Can you break the promise?"));
    // An open board is a reader's first one, where steps that the task does not need would only distract.
    root.dataset.brief = open === "true" && !protocols.has(exercise);
    board.keyFields = fields ? fields.split(",") : undefined;
    const show = (all) => (board.fields = all ? undefined : board.keyFields);
    const showAll = make("input", { type: "checkbox", onchange: () => board.act(() => show(showAll.checked)) });
    const choice = (...parts) => make("label", { class: "play-choice" }, ...parts);
    if (wrong) board.choices.append(choice("Design", select));
    if (fields) board.folds.states.before(choice(showAll, "Show all fields of nodes and messages"));
    board.protocol = protocols.get(exercise);
    if (items.length) board.stages = guide(board, items);

    board.onDraw = () => {
      // A link to a running demo opens the demo. A link to a paused one opens its position.
      const { stage, moves } = board.demo && board.playback.script ? { stage: "" } : board.game.position;
      const design = wrong && select.value === right && "correct";
      const settings = { design, fields: showAll.checked && "all", plan: stage === undefined && "recorded", stage, moves };
      const query = String(new URLSearchParams(Object.entries(settings).filter(([, value]) => value)));
      if (query !== place.dataset.settings) place.dataset.settings = query;
    };
    const wanted = Object.fromEntries(new URLSearchParams(place.dataset.settings));
    showAll.checked = wanted.fields === "all";
    show(!fields || showAll.checked);
    await board.act(async () => {
      await seat(wanted.design === "correct" ? right : (wrong ?? right));
      await (wanted.plan === "recorded" && plan ? board.game.start(decode(plan)) : board.game.reach(wanted.stage));
      await board.game.resume(wanted.moves ?? "");
      if (place.closest("[data-autoplay]") && !wanted.plan && !wanted.stage && !wanted.moves) await autoplay(board);
    });
  }

  async function autoplay(board) {
    if (!board.stages) board.demo = demo(board);
    if (matchMedia("(prefers-reduced-motion: reduce)").matches) return;
    if (board.demo) board.playback.start(board.demo);
    else await board.stages.play().take();
  }

  // The names come from the recording. The list of stages can give the board another size.
  function stillOf(place) {
    const count = Number(stagesOf(place)?.dataset.nodes);
    const names = place.dataset.names?.split(",") ?? [];
    return still(count > 0 ? Array.from({ length: count }, (_, node) => names[node] ?? `n${node}`) : names);
  }

  // A task often answers the question before its board, so a closed board shows it only if it has stages.
  function invitation(place) {
    if (stagesOf(place)?.children.length) return place.dataset.task;
    if (place.dataset.wrong) return "These nodes have a bug. Deliver, delay or lose their messages, and see if you can expose it.";
    return "Run these nodes yourself. You decide which messages arrive, and when.";
  }

  for (const place of document.querySelectorAll(".play-place")) {
    const root = make("div", { class: "fl play", role: "group", "aria-label": "You are the network" });
    const start = () => {
      observer.disconnect();
      root.replaceChildren(part("loading", stillOf(place), "Starting the nodes…"));
      return open(root, place).catch((error) => (console.warn(error), root.remove()));
    };
    place.querySelector(":scope > details").before(root);
    const isFull = () => place.classList.contains("fl-full");
    const observer = new MutationObserver(() => isFull() && accept());
    observer.observe(place, { attributeFilter: ["class"] });
    // A closed board is an offer. It loads nothing until the reader accepts.
    // In full screen, scrolling would hide the banner with the lesson's name.
    const accept = () => start().then(() => root.focus({ preventScroll: isFull() }));
    if (isFull()) accept();
    else if (place.dataset.open === "true") start();
    else {
      const button = make("button", { type: "button", class: "play-main" }, "Be the network");
      root.append(make("div", { class: "play-offer", onclick: accept }, stillOf(place), make("div", {}, make("p", {}, invitation(place)), button)));
    }
  }
})();
