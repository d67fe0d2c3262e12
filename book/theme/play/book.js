// Replaces the recorded run of every `{{#play}}` with a board. Where WebAssembly cannot be loaded, the recording stays.
(() => {
  "use strict";
  const { Board, Game, decode, make, suiteIn } = Faultline;
  if (typeof WebAssembly === "undefined" || location.protocol === "file:" || location.pathname.endsWith("/print.html")) return;

  let module;
  // Not streamed: that needs a media type that not every server knows. mdBook defines `path_to_root`.
  const load = (file) =>
    (module ??= fetch(path_to_root + file)
      .then((response) => response.arrayBuffer())
      .then(WebAssembly.compile));

  async function open(root, { module, wrong, right, bug, task, plan }) {
    const games = {};
    for (const name of [wrong, right]) await (games[name] = await Game.of(suiteIn(await load(module), name))).start();
    const showMe = { text: "Show me how", act: () => games[wrong].start(decode(plan)).then(() => board.goOn()) };
    const select = make(
      "select",
      { onchange: () => seat() },
      make("option", { value: wrong }, `with a bug: ${bug}`),
      make("option", { value: right }, "correct"),
    );
    const tryRight = () => board.seat(games[(select.value = right)], []);
    const praise = () => [
      make("span", {}, make("strong", {}, "You broke it! "), `The bug: “${bug}”.`),
      board.button("Try the correct design", { take: tryRight }),
    ];
    const seat = () =>
      board.act(() => (select.value === wrong ? board.seat(games[wrong], [showMe], praise) : board.seat(games[right], [])));
    root.replaceChildren();
    const board = new Board(root, make("div", { class: "play-task" }, task || "You are the network. Can you break the promise?"));
    // Here the reader cannot choose another scenario, so steps that this one never allows would only distract.
    board.isBrief = true;
    board.extras.parentElement.after(make("label", { class: "play-choice" }, "Design", select));
    await seat();
  }

  for (const place of document.querySelectorAll(".play-place")) {
    const root = make("div", { class: "fl play", role: "group", "aria-label": "You are the network" });
    const start = () => {
      root.replaceChildren("Starting the nodes…");
      return open(root, place.dataset).catch(() => root.remove());
    };
    place.prepend(root);
    // A board without a task is an offer. It takes no room, and loads nothing, until the reader accepts.
    const accept = () => start().then(() => root.focus());
    if (place.dataset.task) start();
    else
      root.append(
        make(
          "div",
          { class: "play-offer" },
          make("button", { type: "button", class: "play-main", onclick: accept }, "Be the network"),
          "Try it by hand, on nodes that have a bug.",
        ),
      );
  }
})();
