// Replaces the recorded run of every `{{#play}}` with a board. Where WebAssembly cannot be loaded, the recording stays.
(() => {
  "use strict";
  const { Board, Game, compile, decode, make, suiteIn } = Faultline;
  if (typeof WebAssembly === "undefined" || location.protocol === "file:" || location.pathname.endsWith("/print.html")) return;

  const modules = {};
  // mdBook defines `path_to_root`.
  const load = (file) => (modules[file] ??= fetch(path_to_root + file).then(compile));

  async function open(root, { module, wrong, right, bug, task, plan, fields, open }) {
    const games = {};
    for (const name of [wrong, right].filter(Boolean))
      await (games[name] = await Game.of(suiteIn(await load(module), name))).start();
    const showMe = { text: "Show me how", act: () => games[wrong].start(decode(plan)).then(() => board.goOn()) };
    const select = make(
      "select",
      { onchange: () => seat() },
      wrong && make("option", { value: wrong }, `with a bug: ${bug}`),
      make("option", { value: right }, "correct"),
    );
    const tryRight = () => board.seat(games[(select.value = right)], []);
    const praise = () => [
      make("span", {}, make("strong", {}, "You broke it! "), `You found the bug that we call “${bug}”.`),
      board.button("Try the correct design", { take: tryRight }),
    ];
    const seat = () => board.act(() => (select.value === wrong ? board.seat(games[wrong], plan ? [showMe] : [], praise) : tryRight()));
    root.replaceChildren();
    const board = new Board(root, make("div", { class: "play-task" }, task || "You are the network. Can you break the promise?"));
    // An open board is a reader's first one, where steps that the task does not need would only distract.
    board.isBrief = open === "true";
    const show = (all) => (board.fields = all ? undefined : fields.split(","));
    const showAll = make("input", { type: "checkbox", onchange: () => board.act(() => show(showAll.checked)) });
    const choice = (...parts) => make("label", { class: "play-choice" }, ...parts);
    board.extras.parentElement.after(
      make("div", { class: "play-choices" }, wrong && choice("Design", select), fields && choice(showAll, "Show all fields")),
    );
    if (board.isBrief) board.tools.after(board.extras);
    show(!fields);
    await seat();
  }

  for (const place of document.querySelectorAll(".play-place")) {
    const root = make("div", { class: "fl play", role: "group", "aria-label": "You are the network" });
    const start = () => {
      root.replaceChildren("Starting the nodes…");
      return open(root, place.dataset).catch(() => root.remove());
    };
    place.prepend(root);
    // A closed board is an offer. It takes no room, and loads nothing, until the reader accepts.
    const accept = () => start().then(() => root.focus());
    if (place.dataset.open === "true") start();
    else
      root.append(
        make(
          "div",
          { class: "play-offer" },
          make("button", { type: "button", class: "play-main", onclick: accept }, "Be the network"),
          place.dataset.wrong ? "Try it by hand, on nodes that have a bug." : "Try it by hand.",
        ),
      );
  }
})();
