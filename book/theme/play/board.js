// Shows a game, and turns clicks and keys into its steps.
(() => {
  "use strict";
  const { cluster, encode, hue, make, messageParts, news, retold, stateLines, time, timeline, values } = Faultline;

  const PACE = 700; // milliseconds from one step to the next while the game runs by itself
  const LONGEST_LABEL = 500; // characters; a whole log or snapshot would fill the timeline
  const FLIGHT = { duration: 350, easing: "ease-in-out" };
  const KEYS = [
    ["↑ ↓", "choose"],
    ["Enter", "do it"],
    ["x", "lose"],
    ["d", "duplicate"],
    ["← →", "undo, redo"],
    ["n", "next step in the usual order"],
    ["g", "go on"],
  ];
  const EMPTY = "Whatever the nodes send waits here for you.";
  const QUIET = "All is quiet, and the promise holds. Send another request. Or undo, and keep a message from arriving.";
  const FAILURES = { broken: "Promise broken", panic: "A node panics", storm: "Message storm", todo: "Not implemented yet" };
  const WAITS = { "+100 ms": 100_000, "+1 s": 1_000_000 };
  const CRASHES = { now: "Crash now", before: "Crash before its next sync", after: "Crash after its next sync" };
  const COPIES = { first: ["first"], second: ["second"], both: ["first", "second"], neither: [] };

  const part = (name, ...children) => make("div", { class: `play-${name}` }, ...children);
  const fill = (element, ...children) => element.replaceChildren(...children.filter(Boolean));
  const idOf = ({ key, isCopy, sequence }) => encode([key ?? sequence, isCopy]);
  const entries = (list) => `length ${values(list, [])[0].items.length}`;

  class Board {
    constructor(root, heading) {
      this.root = root;
      this.rows = [];
      this.queue = Promise.resolve();
      for (const name of ["count", "title", "lanes", "promises", "nodes", "news", "flight", "timeline", "tools", "extras", "outcome"])
        this[name] = part(name);
      Object.assign(this, { guide: part("guide"), cluster: part("cluster") });
      Object.assign(this.timeline, { tabIndex: 0, role: "group", ariaLabel: "History" });
      for (const live of [this.news, this.outcome]) live.setAttribute("role", "status");
      this.slider = make("input", {
        type: "range",
        min: 0,
        "aria-label": "Step",
        oninput: () => this.act(this.visit(Number(this.slider.value)).take),
      });
      root.append(
        heading,
        part("system", this.promises, this.guide, this.cluster, this.nodes),
        part(
          "network",
          part("told", this.news, part("bar", this.tools), this.outcome),
          part("panels", part("panel", this.title, this.flight), part("panel", part("title", "History of", this.lanes), this.timeline)),
          part("bar", this.count, this.slider, this.extras),
          part("keys", ...KEYS.map(([key, text]) => make("span", {}, make("kbd", {}, key), ` ${text}`))),
        ),
      );
      root.tabIndex = -1;
      root.addEventListener("keydown", (event) => this.key(event));
    }

    // Changes the game. `actions` are further buttons: `{ text, key, act }`. If the reader is meant to break the promise,
    // `praise` returns what to say then.
    seat(game, actions, praise) {
      Object.assign(this, { game, actions, praise });
    }

    // Does one thing after all earlier ones, and shows the result. `work` can return something to say.
    act(work) {
      this.root.ariaBusy = "true";
      const done = this.queue.then(async () => {
        clearTimeout(this.running);
        this.running = this.menu = null;
        const said = await Promise.resolve()
          .then(work)
          .catch((error) => part("why", error.message));
        if (this.game) this.draw();
        if (said instanceof Element) fill(this.news, said);
        if (said instanceof Element && this.game) this.news.scrollIntoView({ block: "nearest" });
        if (this.queue === done) this.root.ariaBusy = "false";
      });
      return (this.queue = done);
    }

    // Takes the usual next step, again and again, until the reader does something.
    goOn(delay = PACE) {
      const { why, take } = this.game.next();
      if (!why) this.running = setTimeout(() => this.act(() => take().then(() => this.goOn())), delay);
    }

    visit(index) {
      const why = !this.game.history[index] && `There is no step to ${index < 0 ? "undo" : "redo"}.`;
      return { why, take: () => (this.game.index = index) };
    }

    // An impossible step keeps its button, which says why. A button of an earlier moment does nothing.
    button(text, { why, does, take }, attributes = {}) {
      const { moment } = this.game;
      const onclick = () => this.act(() => this.game.moment === moment && (why ? part("why", why) : take()));
      return make(
        "button",
        { type: "button", "data-id": text, "aria-disabled": why && "true", title: why || does, onclick, ...attributes },
        text,
      );
    }

    name(node) {
      return make("span", { class: `play-name ${hue(node)}` }, this.game.names[node]);
    }

    draw() {
      const { history, index, moment, verdict } = this.game,
        before = history[index - 1];
      const focused = this.root.contains(document.activeElement) && document.activeElement;
      this.drawCluster();
      Object.assign(this.root.dataset, { verdict, step: index, broken: this.isBroken, few: Boolean(this.fields) });
      fill(this.promises, ...this.promiseLines());
      const states = () => [...this.nodes.querySelectorAll(".play-state")];
      const scrolled = states().map(({ scrollTop }) => scrollTop);
      fill(this.nodes, ...moment.nodes.map((_, node) => this.card(node, before ?? moment)));
      fill(this.news, before ? news(this.labeled(before), this.labeled(moment)) : this.opening());
      fill(this.outcome, ...this.outcomeLines());
      fill(this.title, `In flight: ${moment.pending.filter(({ kind }) => kind === "message").length}`);
      fill(this.lanes, ...moment.nodes.map((_, node) => this.name(node)));
      fill(this.flight, ...this.pendingLines());
      fill(
        this.timeline,
        ...timeline(this.labeled(moment), (event) =>
          this.act(this.visit(history.findIndex(({ trace }) => trace.events.length > event)).take),
        ),
      );
      this.drawBar();
      this.timeline.scrollTop = this.timeline.scrollHeight;
      for (const [node, state] of states().entries()) {
        const top = state.querySelector("mark")?.offsetTop;
        if (top === undefined) state.scrollTop = scrolled[node] ?? 0;
        else if (top > state.clientHeight - 20) state.scrollTop = top - 24;
      }
      if (focused && !focused.isConnected) this.refocus(focused.dataset.id);
      if (before && before === this.shown && !this.isPlayingStage) this.animate(before, this.labeled(moment));
      this.shown = moment;
      this.onDraw?.();
    }

    get hasStages() {
      return this.guide.hasChildNodes();
    }

    // Where stages or the drawing report the outcome so far, a failure that can still be averted does not count yet.
    get isBroken() {
      const { note, alarm } = this.view?.table ?? {};
      const isPremature = (this.hasStages || note) && !alarm && this.game.verdict !== "failed";
      return this.game.isBroken && !isPremature;
    }

    // Draws the exercise's `protocol`, if it has one and the design fits it.
    drawCluster() {
      const { game } = this;
      this.view = this.protocol?.(game.moment, game.history.slice(0, game.index));
      this.root.dataset.drawn = Boolean(this.view);
      const deliver = (message) => this.button("Deliver", game.happen(message)).click();
      fill(this.cluster, ...(this.view ? cluster(game, this.view, deliver) : []));
      const newest = [...this.cluster.querySelectorAll("td:has(.play-cell)")].sort((a, b) => b.cellIndex - a.cellIndex)[0];
      const grid = newest?.closest(".play-grid");
      grid?.scrollTo(newest.offsetLeft - grid.clientWidth * 0.65, 0);
    }

    // If only some `fields` are shown, sentences call a message by its name alone. Otherwise, they restore a label that was cut.
    labeled(moment) {
      const label = (message) => {
        if (this.fields) return message.label.match(/\w*/)[0];
        if (!message.label.endsWith("…") || message.contents.length > LONGEST_LABEL) return message.label;
        return make("span", {}, ...messageParts(message, this.game.names)).textContent;
      };
      // A long run has thousands of messages, and few of them are shown.
      const messages = moment.trace.messages.map((message) => Object.defineProperty({ ...message }, "label", { get: () => label(message) }));
      return { ...moment, trace: { ...moment.trace, messages } };
    }

    opening() {
      const {
        deck,
        moment: { plan, pending },
      } = this.game;
      if (this.hasStages) return "Play a stage above, or make your own moves.";
      if (plan.operations.length || plan.faults.length)
        return "This run follows a plan. Press “Next event” to step through it, and interfere whenever you like.";
      if (!deck.length) return "This scenario sends its own requests. Press “Next event”, and decide what happens to the messages.";
      if (pending.length) return "Your move. Timers and messages wait below. The blue buttons above send a client's request.";
      return "Start with a blue button above, which sends a client's request.";
    }

    promiseLines() {
      const {
        about,
        moment: { failure },
        verdict,
      } = this.game;
      return [about.promise, ...about.invariants].map((text, index) => {
        const isHit = failure?.kind === "broken" && (index === 0 || index - 1 === failure.invariant);
        const own = this.isBroken ? "failed" : verdict;
        const state = isHit || !failure ? own : failure.kind === "broken" ? "holds" : "open";
        const words = { holds: "✓ holds", kept: "✓ kept", doomed: "! will fail", failed: "✗ broken", open: "not checked" };
        if (about.isAttack) Object.assign(words, { holds: "not yet", kept: "missed", failed: "reached" });
        return part(
          "promise",
          make("span", {}, make("b", {}, about.isAttack ? "Goal: " : "Promise: "), text),
          make("span", { class: `play-badge play-is-${state}` }, words[state]),
        );
      });
    }

    outcomeLines() {
      const {
        moment: { failure },
        verdict,
        excesses,
      } = this.game;
      const skip = verdict === "doomed" && this.button("Skip to the end", this.game.finish());
      if (skip && !this.isBroken) {
        const what = {
          broken: "the promise breaks later in this run",
          panic: "a node panics",
          storm: "the messages never stop",
          todo: "a node reaches a todo!",
        }[failure.kind];
        return [make("span", {}, `If you stop interfering, ${what}.`), skip];
      }
      if (!skip && verdict !== "failed") return [];
      const isUnfair = failure.kind === "broken" && excesses.length > 0;
      return [
        this.praise && !isUnfair && part("praise", ...this.praise()),
        make("b", {}, `✗ ${FAILURES[failure.kind]}`),
        skip && ". If the network works from here on, the run ends like this:",
        make("pre", {}, retold(failure.text), failure.kind !== "broken" && failure.place && `\n${failure.place}`),
        skip,
        isUnfair &&
          part(
            "caveat",
            `You ${excesses.join(", and ")}. This scenario does not go that far, so even a correct design may fail here.`,
          ),
      ];
    }

    card(node, before) {
      const { nodes } = this.game.moment;
      const { names } = this.game;
      const isDown = nodes[node].state === null;
      const listeners = this.game.spans("lying").find((span) => span.node === node)?.["heard-by"];
      // A plan sets its clocks before the trace begins.
      const skews = [...this.game.spans("skewed"), ...this.game.moment.plan.faults.filter(({ fault }) => fault === "skew")];
      const status =
        (isDown && "down") ||
        (nodes[node].doomed && "crashes at its next sync") ||
        (this.game.isPaused(node) && "paused") ||
        (listeners && (listeners.length ? `liar, heard by ${listeners.map((peer) => names[peer]).join(", ")}` : "silent liar")) ||
        (skews.some((skew) => skew.node === node) && "wrong clock");
      // A disk matters only where nodes crash, and stages explain what a crash does.
      const hasDisk = this.game.about.faults.crashes && !this.hasStages;
      const isDrawn = (name) => this.view?.fields.includes(name);
      const brief = ([key, value, isSynced]) => [key, isDrawn(key) && key === "log" ? entries(value) : value, isSynced];
      const shown = ({ nodes }) => (this.fields ? { ...nodes[node], disk: hasDisk ? nodes[node].disk.map(brief) : [] } : nodes[node]);
      const fields = this.fields?.filter((name) => !isDrawn(name));
      return make(
        "div",
        { class: `play-node ${hue(node)}${isDown ? " play-is-down" : ""}`, role: "group", "aria-label": names[node] },
        part("head", this.name(node), make("em", {}, status), ...this.faultButtons(node, isDown)),
        part("requests", ...this.requestButtons(node), this.latestCall(node)),
        part("state", ...stateLines(shown({ nodes }), shown(before.nodes[node] ? before : { nodes }), names, fields)),
      );
    }

    // A button that opens a menu, and the menu if it is open.
    dropdown(text, label, why, items, isMain) {
      const isOpen = this.menu === label;
      const attributes = { class: isMain && "play-main", "data-id": label, "aria-label": label, "aria-expanded": String(isOpen) };
      return [
        this.button(text, { why, take: () => (this.menu = !isOpen && label) }, attributes),
        isOpen && part("menu", ...items()),
      ];
    }

    faultButtons(node, isDown) {
      const { game } = this;
      const { names, faults } = game.about;
      const label = `Faults of ${names[node]}`;
      const item = (text, step) => this.button(text, step, { "data-id": label });
      // The first copy of a liar has the buttons for both.
      if (game.idOf(node) !== node) return [];
      if (isDown) return [item("Restart", game.restart(node))];
      if (this.isBrief && !faults.crashes && !faults.liars) return [];
      return this.dropdown("Faults…", label, game.powerless, () => [
        ...(faults.liars ? this.lieButtons(node, label) : []),
        ...Object.entries(CRASHES).map(([when, text]) => item(text, game.crash(node, when))),
        make("small", {}, "A sync makes writes to the disk safe."),
        item("Cut off from all", game.cut(node)),
        ...names.map((name, peer) => peer !== node && item(`Block messages to ${name}`, game.cut(node, peer))),
        faults.skew > 0 && item("Set the clock ahead", game.setClockAhead(node)),
      ]);
    }

    lieButtons(node, id) {
      const { game } = this;
      const peers = [...game.about.names.keys()].filter((peer) => peer !== node);
      const choices = (peer) =>
        Object.entries(COPIES).map(([text, copies]) =>
          this.button(text, game.lie(node, [peer], copies), { "data-id": id, "aria-label": `${game.names[peer]} hears ${text}` }),
        );
      return [
        make("small", {}, "Lie: run two copies. Which does each node hear?"),
        ...peers.map((peer) => part("hears", this.name(peer), ...choices(peer))),
        this.button("Fall silent", game.lie(node, peers, []), { "data-id": id }),
      ];
    }

    requestButtons(node) {
      const name = this.game.names[node];
      const all = this.game.requests(node);
      const button = (request, index) =>
        this.button(request.label, request, {
          class: "play-main",
          "data-id": `ask ${node} ${index}`,
          "aria-label": `Send ${request.label} to ${name}`,
        });
      const suggested = all.filter(({ isSuggested }) => isSuggested).map(button);
      // Below a drawing, there is room for only a few buttons.
      if (this.view && suggested.length > 2)
        return this.dropdown("Requests…", `All requests for ${name}`, this.game.over, () => all.map(button), !this.hasStages);
      if (suggested.length === all.length) return suggested;
      return [...suggested, ...this.dropdown("…", `All requests for ${name}`, this.game.over, () => all.map(button))];
    }

    latestCall(node) {
      const { trace, busy } = this.game.moment;
      const call = trace.calls.findLast((call) => call.node === node);
      if (!call) return null;
      const latest = [...new Set(busy)].map((client) => trace.calls.findLast((call) => call.client === client));
      const waiting = latest.filter((call) => call?.node === node && !call.response);
      const silence = waiting.includes(call) ? `${waiting.length > 1 ? `${waiting.length} are ` : ""}waiting…` : "no answer";
      return part(
        "call",
        make("span", {}, call.request),
        "→",
        call.response ? make("b", {}, call.response) : make("em", {}, silence),
      );
    }

    pendingLines() {
      const { game } = this,
        { pending, now } = game.moment,
        { names } = game;
      const of = (kind) => pending.filter((event) => event.kind === kind);
      const group = (nodes) => nodes.map((node) => names[node]).join(", ");
      const due = (at) => make("em", {}, at > now ? ` in ${time(at - now)}` : " due now");
      const messages = this.inRows(of("message")).map((event) => this.envelope(event));
      return [
        ...game.spans("cut").map((cut) => {
          const sides = `${group(cut.from)} ${cut["both-ways"] ? "↮" : "↛"} ${group(cut.to)}`;
          return part("timer", part("why", "Cut"), make("span", {}, sides), this.button("Heal", game.heal(cut)));
        }),
        ...messages,
        !messages.length &&
          part("empty", game.verdict === "holds" && !pending.length && game.moment.trace.messages.length ? QUIET : EMPTY),
        ...of("request").slice(0, 2).map((event) =>
          part("timer", this.name(event.node), make("span", {}, "will get ", make("code", {}, event.label), due(event.at))),
        ),
        of("timer").length > 0 && make("em", {}, "Timers wait for you, too. Fire one, and its node stops waiting:"),
        ...of("timer").map((event) => {
          const label = this.isBrief ? event.label.match(/\w*/)[0] : event.label;
          const fire = this.button("Fire", game.happen(event), {
            "data-id": idOf(event),
            "aria-label": `Fire ${event.label} at ${names[event.node]}`,
          });
          return part(
            "timer",
            this.name(event.node),
            make("span", {}, "timer ", make("code", {}, label), !this.isBrief && due(event.earliest)),
            fire,
          );
        }),
      ];
    }

    // New messages take the row of the one that caused them, so that no unrelated one slides under the pointer.
    inRows(messages) {
      const now = new Map(messages.sort((a, b) => a.message - b.message).map((event) => [idOf(event), event]));
      const fresh = [...now.keys()].filter((id) => !this.rows.includes(id));
      this.rows = [...this.rows.flatMap((id) => (now.has(id) ? id : fresh.splice(0))), ...fresh];
      return this.rows.map((id) => now.get(id));
    }

    envelope(event) {
      const { game } = this,
        { names } = game;
      const button = (text, step, attributes) =>
        this.button(text, step, {
          "data-id": text + idOf(event),
          "aria-label": `${text} ${event.label} from ${names[event.from]} to ${names[event.to]}`,
          ...attributes,
        });
      const contents = make("code", {}, ...messageParts(event, names, this.fields), event.isCopy && make("em", {}, " duplicate"));
      return make(
        "div",
        { class: `play-message ${hue(event.from)}`, "data-message": idOf(event) },
        part("letter", this.name(event.from), " → ", this.name(event.to), " ", contents),
        part(
          "fates",
          button("Deliver", game.happen(event), { class: "play-main" }),
          button("Lose", game.lose(event), { "aria-keyshortcuts": "x" }),
          button("Duplicate", game.duplicate(event), { "aria-keyshortcuts": "d" }),
        ),
      );
    }

    drawBar() {
      const { game, running } = this,
        key = (name) => ({ "aria-keyshortcuts": name, "data-id": name });
      fill(
        this.tools,
        this.button("Undo", this.visit(game.index - 1), key("ArrowLeft")),
        this.button("Redo", this.visit(game.index + 1), key("ArrowRight")),
        this.button("Next event", { ...game.next(), does: "Take the one step that a working network would take next" }, key("n")),
        this.button(
          running ? "Stop" : "Deliver for me",
          { why: game.next().why, does: "Let a working network take over", take: () => running || this.goOn(0) },
          key("g"),
        ),
        ...Object.entries(this.isBrief ? {} : WAITS).map(([text, micros]) =>
          this.button(text, { ...game.wait(micros), does: "Let this much time pass, while messages arrive by themselves" }),
        ),
      );
      Object.assign(this.slider, { max: game.history.length - 1, value: game.index });
      fill(this.count, `step ${game.index}`);
      fill(
        this.extras,
        this.button("Start over", { take: () => game.start() }),
        ...this.actions.map(({ text, key, act }) => this.button(text, { take: act }, { "aria-keyshortcuts": key })),
      );
    }

    // Keeps the focus on the same button, or moves it to the likeliest next step.
    refocus(id) {
      const possible = [...this.root.querySelectorAll("button:not([aria-disabled])")];
      const wishes = [".play-menu *", `[data-id="${CSS.escape(id)}"]`, ".play-message .play-main", ".play-main", "*"];
      wishes
        .map((wish) => possible.find((button) => button.matches(wish)))
        .find(Boolean)
        .focus({ preventScroll: true });
    }

    // Envelopes fly from the network to their receivers, and from their senders into the network.
    animate(before, moment) {
      if (this.game.index === 1 && !this.view) this.flight.scrollIntoView({ block: "nearest" });
      if (this.game.verdict === "failed" || (this.isBroken && !before.failure))
        this.outcome.scrollIntoView({ block: "nearest" });
      if (matchMedia("(prefers-reduced-motion: reduce)").matches) return;
      const origin = this.root.getBoundingClientRect(),
        card = (node) => this.nodes.children[node];
      const at = (element) => {
        const { x, y } = element.getBoundingClientRect();
        const zoom = origin.width / this.root.offsetWidth;
        return { opacity: 1, translate: `${(x - origin.x) / zoom + 16}px ${(y - origin.y) / zoom + 10}px` };
      };
      const fly = (message, from, to, delay) => {
        const ghost = this.root.appendChild(
          make("span", { class: `play-ghost ${hue(message.from)}`, "aria-hidden": "true" }, `✉ ${message.label.match(/\w*/)[0]}`),
        );
        ghost.animate([at(from), at(to)], { ...FLIGHT, delay }).onfinish = () => ghost.remove();
      };
      const arrival = moment.trace.events.slice(before.trace.events.length).findLast(({ what }) => what.kind === "deliver");
      if (arrival) fly(moment.trace.messages[arrival.what.message], this.flight, card(arrival.node), 0);
      for (const event of moment.pending.filter(({ cause }) => cause >= before.trace.events.length).slice(0, 4))
        fly(
          moment.trace.messages[event.message],
          card(event.from),
          this.flight.querySelector(`[data-message="${CSS.escape(idOf(event))}"]`),
          arrival ? FLIGHT.duration : 0,
        );
    }

    key(event) {
      if (event.ctrlKey || event.altKey || event.metaKey) return;
      // mdBook turns pages with the arrow keys.
      if (event.key.startsWith("Arrow")) event.stopPropagation();
      const scrolls = /Up|Down/.test(event.key) ? ".play-timeline" : ".play-grid";
      if (event.target.matches("select, input") || (event.key.startsWith("Arrow") && event.target.matches(scrolls))) return;
      const shortcut = `[aria-keyshortcuts="${CSS.escape(event.key)}"]`,
        message = event.target.closest(".play-message");
      const button = message?.querySelector(shortcut) ?? this.root.querySelector(`.play-bar ${shortcut}`);
      const by = { ArrowDown: 1, ArrowUp: -1 }[event.key];
      if (by) {
        const stops = [...this.root.querySelectorAll(".play-guide button, .play-node button, .play-main, .play-timer button")];
        const at = stops.indexOf(message?.querySelector(".play-main") ?? event.target);
        stops.at(at < 0 ? Math.min(by, 0) : (at + by) % stops.length)?.focus();
      } else if (button) button.click();
      else if (event.key === "Escape" && (this.menu || this.running)) this.act(() => {});
      else return;
      event.preventDefault();
    }
  }

  Faultline.Board = Board;
})();
