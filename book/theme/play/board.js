// Puts the parts of a board together, and turns taps and keys into the steps of its game.
//
// List a new script in `book/theme/bundle.txt` and, unless only the book needs it, in
// `checker/play/src/site.rs`.
(() => {
  "use strict";
  const { Folds, Network, PACE, Playback, assertionLines, fill, hue, make, news, openMenu, outcomeLines, part, promiseLines } = Faultline;
  const { sayFailure, sayMessage, saySentence, time, transport, workingNetwork } = Faultline;

  const LONGEST_LABEL = 500; // characters; a whole log or snapshot would fill the timeline
  const MESSAGE_KEYS = { Enter: "happen", x: "lose", d: "duplicate" };

  class Board {
    constructor(root, heading) {
      this.root = root;
      this.queue = Promise.resolve();
      for (const name of ["guide", "news", "result", "outcome", "promises", "extras"]) this[name] = part(name);
      for (const live of [this.news, this.outcome]) live.setAttribute("role", "status");
      this.network = new Network(this);
      this.playback = new Playback(this);
      this.transport = transport(this);
      this.folds = new Folds(this);
      this.choices = part("choices", this.extras);
      root.append(
        heading,
        this.network.element,
        this.transport.element,
        part("told", this.guide, this.news, this.result, this.outcome),
        part("rest", this.promises, this.choices, this.folds.element),
      );

      root.tabIndex = -1;
      root.addEventListener("keydown", (event) => this.key(event));
      document.addEventListener("click", ({ target }) => {
        const isElsewhere = target.isConnected && !(root.contains(target) && target.closest("button, .play-menu"));
        if (this.menu && isElsewhere) this.toggleMenu(this.selected);
      });
    }

    // Changes the game. `actions` are further buttons: `{ text, key, act }`. If the reader is meant to break the promise,
    // `praise` returns what to say then.
    seat(game, actions, praise) {
      Object.assign(this, { game, praise });
      this.network.packets.clear();
      const button = ({ text, key, act }) => make("button", { type: "button", "aria-keyshortcuts": key, onclick: () => this.act(act) }, text);
      fill(this.extras, ...actions.map(button));
    }

    // Does one thing after all earlier ones, and shows the result. `work` can return something to say.
    enqueue(work) {
      this.root.ariaBusy = "true";
      const done = this.queue.then(async () => {
        try {
          this.said = await work();
        } catch (error) {
          this.playback.stop();
          this.said = part("why", error.message);
        }
        if (this.game) this.draw();
        if (this.said instanceof Element) fill(this.news, this.said);
        if (this.queue === done) this.root.ariaBusy = "false";
      });
      return (this.queue = done);
    }

    // Stops playing and closes the menu before `work`.
    pause(work) {
      return this.enqueue(() => {
        this.playback.stop();
        this.selected = undefined;
        return work();
      });
    }

    // A move of the reader, which ends the demo.
    async act(work) {
      await this.pause(() => {
        this.demo = undefined;
        return work();
      });
      if (this.game && this.said instanceof Element) this.news.scrollIntoView({ block: "nearest" });
    }

    attempt({ why, take }) {
      return why ? part("why", saySentence(why, this.game.names)) : take();
    }

    // Opens or closes the menu of a node's number or a message's id.
    toggleMenu(id) {
      const isOpen = this.selected === id;
      // A running cluster goes on after the reader's move, to show its effect. A puzzle waits.
      if (!this.menu) this.resumes = Boolean(this.playback.script) && !this.praise && !this.stages;
      // The demo may have used up the requests that the puzzle needs.
      const startsOver = this.demo && this.praise && typeof id === "number";
      this.act(async () => {
        if (startsOver) await this.game.start();
        if (!isOpen) this.selected = id;
        else if (this.resumes) this.goOn();
        this.root.dataset.touched = true;
      });
    }

    // Takes the usual next step, again and again, until the reader does something.
    goOn() {
      if (this.game.followsAnswer || !this.game.next().why) this.playback.start(workingNetwork(this.game), PACE);
    }

    visit(index) {
      const why = !this.game.history[index] && `There is nothing to ${index < 0 ? "undo" : "redo"}.`;
      return { why, take: () => (this.game.index = index) };
    }

    // An impossible step keeps its button, which says why. A button of an earlier moment does nothing.
    button(text, step, attributes = {}) {
      const { moment, names } = this.game;
      const onclick = ({ target }) => {
        const resumes = this.resumes && this.menu?.contains(target) && !step.why;
        this.act(async () => {
          const said = this.game.moment === moment && (await this.attempt(step));
          if (resumes) this.goOn();
          return said;
        });
      };
      const refusal = step.why && { "aria-disabled": "true", title: saySentence(step.why, names) };
      return make("button", { type: "button", "data-id": text, onclick, ...refusal, ...attributes }, text);
    }

    name(node) {
      return make("span", { class: `play-name ${hue(node)}` }, this.game.names[node]);
    }

    draw() {
      const { history, index, moment, verdict } = this.game;
      const focused = this.root.contains(document.activeElement) && document.activeElement;
      const playing = Boolean(this.playback.script);
      const earlier = history.slice(0, index);
      const isForward = earlier.includes(this.shown);
      // While it plays, a board can take several steps at once.
      if (this.shown !== moment) this.before = isForward && playing ? this.shown : earlier.at(-1);

      this.view = Network.fitsRing(moment.nodes.length) ? this.protocol?.(moment, earlier) : undefined;
      Object.assign(this.root.dataset, { verdict, playing, step: index, broken: this.isBroken, drawn: Boolean(this.view) });
      fill(this.network.hint, this.hint());
      fill(this.network.badge, this.isBroken ? "✗ broken" : time(moment.now));
      this.network.draw(this.before ?? moment, this.before === this.shown && isForward && !matchMedia("(prefers-reduced-motion: reduce)").matches);
      this.transport.draw();
      this.stages?.draw();
      this.drawWords(playing);
      this.folds.draw();

      const opener = this.anchor;
      this.drawMenu();
      if (this.menu) this.menu.querySelector(":is(.play-section, .play-fates) button:not([aria-disabled]), .play-close").focus({ preventScroll: true });
      else if (focused && !focused.isConnected) this.refocus(focused.dataset.id, opener);
      this.shown = moment;
      this.onDraw?.();
    }

    drawWords(isPlaying) {
      const { note, alarm } = this.view?.table ?? {};
      // A screen reader could not keep up.
      for (const live of [this.news, this.outcome]) live.ariaLive = isPlaying ? "off" : "polite";
      fill(this.news, this.narration());
      fill(this.result, alarm ? part("alarm", alarm) : note && part("note", note));
      // A demo must not move the text below the board.
      fill(this.outcome, ...(this.demo ? [] : [...assertionLines(this), ...outcomeLines(this)]));
      fill(this.promises, ...promiseLines(this));
    }

    narration() {
      const { moment, names } = this.game;
      // A demo has no room for the whole outcome, whose last line says what went wrong.
      if (this.demo && this.isBroken) return sayFailure(moment.failure.text, names).split("\n").at(-1);
      return this.before ? news(this.labeled(this.before), this.labeled(moment)) : this.opening();
    }

    drawMenu() {
      const buttons = [...this.root.querySelectorAll("[data-menu]")];
      this.anchor = buttons.find(({ dataset }) => dataset.menu === String(this.selected));
      for (const button of buttons) button.ariaExpanded = button === this.anchor;
      this.menu?.remove();
      this.menu = this.anchor && openMenu(this, this.selected, this.anchor);
    }

    // Where stages or the drawing report the outcome so far, a failure that can still be averted does not count yet.
    get isBroken() {
      const { note, alarm } = this.view?.table ?? {};
      const isPremature = (this.stages || note) && !alarm && !this.game.isProven && this.game.verdict !== "failed";
      return this.game.isBroken && !isPremature;
    }

    // If only some `fields` are shown, sentences call a message by its name alone.
    labeled(moment) {
      const label = (message) => {
        const isShort = this.fields || message.contents.length > LONGEST_LABEL;
        return isShort ? message.label.match(/\w*/)[0] : sayMessage(message, this.game.names).text;
      };
      // A long run has thousands of messages, and few of them are shown.
      const messages = moment.trace.messages.map((message) => Object.defineProperty({ ...message }, "label", { get: () => label(message) }));
      return { ...moment, trace: { ...moment.trace, messages } };
    }

    hint() {
      if (this.game.over) return "";
      const verb = matchMedia("(pointer: coarse)").matches ? "Tap" : "Click";
      const hasMessages = this.playback.script || this.game.moment.pending.some(({ kind }) => kind === "message");
      return hasMessages ? `${verb} a node or a message` : `${verb} a node`;
    }

    opening() {
      const { deck, moment } = this.game;
      if (this.game.followsAnswer) return "Here is one way to break the promise. You can take over at any time.";
      if (this.stages) return "";
      if (moment.stage === undefined && (moment.plan.operations.length || moment.plan.faults.length))
        return "This run follows a plan. Press Play or Step, and interfere whenever you like.";
      if (!deck.length) return "This scenario runs by itself. Press Play or Step, and decide what happens to the messages.";
      return "Choose a node for its requests, timers and faults, or press Play to watch.";
    }

    // Keeps the focus on the same button, or moves it to the likeliest next step.
    refocus(id, opener) {
      const find = (selector) => this.root.querySelector(`${selector}:not([aria-disabled])`);
      const wishes = [opener, find(`[data-id="${CSS.escape(id)}"]`), id && !opener && find(".play-message .play-main"), find(".play-packet"), find(".play-node")];
      wishes.find((button) => button?.isConnected).focus({ preventScroll: true });
    }

    moveFocus(from, by) {
      const all = this.menu?.querySelectorAll("button, summary") ?? this.root.querySelectorAll("[data-menu], .play-guide button, .play-message .play-main, .play-timer button");
      const stops = [...all].filter((stop) => !stop.matches("details:not([open]) button"));
      // On a board with stages, those come first.
      stops.sort((a, b) => this.guide.contains(b) - this.guide.contains(a));
      const at = stops.indexOf(stops.includes(from) ? from : from.closest(".play-message")?.querySelector(".play-main"));
      stops.at(at < 0 ? Math.min(by, 0) : (at + by) % stops.length)?.focus();
    }

    key(event) {
      const { key, target } = event;
      if (event.ctrlKey || event.altKey || event.metaKey) return;
      // mdBook turns pages with the arrow keys.
      if (key.startsWith("Arrow")) event.stopPropagation();
      const scrolls = /Up|Down/.test(key) ? ".play-timeline, .play-states > *" : ".play-grid";
      if (target.matches("select, input") || (key.startsWith("Arrow") && target.matches(scrolls))) return;

      const shortcut = `[aria-keyshortcuts="${CSS.escape(key)}"]`;
      const button = target.closest(".play-message")?.querySelector(shortcut) ?? this.root.querySelector(`:is(.play-transport, .play-extras) ${shortcut}`);
      const packet = this.network.packets.drawn.get(target.dataset.menu);
      const by = { ArrowDown: 1, ArrowUp: -1 }[key];
      if (by) this.moveFocus(target, by);
      else if (packet && MESSAGE_KEYS[key]) this.act(() => packet.button.isConnected && this.attempt(this.game[MESSAGE_KEYS[key]](packet.message)));
      else if (button) button.click();
      else if (key === "Escape" && (this.menu || this.playback.script)) this.pause(() => {});
      else return;
      event.preventDefault();
    }
  }

  Faultline.Board = Board;
})();
