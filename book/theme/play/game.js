// The rules of "You are the network". Nothing here touches a page.
//
// A moment of a game is a plan and a place in its run. A step changes what the plan says about the future: to deliver one
// message first, it delays the others. Then the suite runs the whole plan again, and returns a snapshot of that place and
// the verdict at the end (checker/simulator/src/harness/probe.rs). So a game cannot differ from the replay of its plan.
(() => {
  "use strict";

  // Times are in microseconds.
  const LATENCY = 1000; // of a message without faults, as in the simulator
  const TICK = 100; // from one step to the next
  const SLACK = 5000; // a delay that only comes from taking steps one at a time
  const UNLUCKY = 3; // more losses than a scenario's random runs are likely to combine
  const LONGEST_CUT = 4_900_000; // from five seconds on, a fault makes clients more patient, which would change the past
  const SKEW = 1_000_000; // how far the reader can set a clock ahead
  const REWIND = 60; // how many single steps can be undone after entering a run in the middle

  const waitsForSync = (fault) => Boolean(fault.sync);
  // The latest fault that took this node down, with or without its disk.
  const lastOutage = (faults, node) => faults.findLast((it) => it.node === node && ["crash", "lose-machine"].includes(it.fault));

  // Plans contain 64-bit numbers, which JavaScript would round.
  const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.e+-]*/g;
  const encode = (value) => JSON.stringify(value).replace(/\{"\$digits":"([^"]+)"\}/g, "$1");
  function decode(text) {
    const value = JSON.parse(
      text.replace(TOKENS, (token) => (token[0] !== '"' && token.length > 15 ? `{"$digits":"${token}"}` : token)),
    );
    if (value.error) throw new Error(value.error);
    return value;
  }

  const same = (a, b) =>
    a && b && typeof a === "object" ? Object.keys({ ...a, ...b }).every((key) => same(a[key], b[key])) : a === b;
  const nameOf = ({ label }) => label.match(/^\w+/)?.[0] ?? label;

  // A time or a duration, with the units of the pictures: `1.5 ms`, `61 s` or `1 h 2.5 s`.
  function time(micros) {
    if (micros < 10_000_000) return `${Number((micros / 1000).toFixed(1))} ms`;
    const millis = Math.round(micros / 1000);
    if (millis < 600_000) return `${millis / 1000} s`;
    const parts = { h: Math.floor(millis / 3_600_000), min: Math.floor(millis / 60_000) % 60, s: (millis % 60_000) / 1000 };
    return Object.entries(parts).flatMap(([unit, number]) => (number ? `${number} ${unit}` : [])).join(" ");
  }

  const compile = (response) =>
    new Response(response.body.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer().then(WebAssembly.compile);

  // A suite in a WebAssembly module, as a function from a question to its answer.
  const suiteIn = (module, name) => async (question) => {
    const bytes = new TextEncoder().encode(question);
    const memory = (at, length) => new Uint8Array(exports.memory.buffer, at, length);
    let answer;
    const { exports } = await WebAssembly.instantiate(module, {
      faultline: {
        question_length: () => bytes.length,
        read_question: (at) => memory(at, bytes.length).set(bytes),
        write_answer: (at, length) => (answer = new TextDecoder().decode(memory(at, length))),
      },
    });
    try {
      exports[name]();
    } catch (trap) {
      // A broken promise is a panic, which traps after it has answered.
      if (answer === undefined) throw trap;
    }
    return answer;
  };

  // Workloads also try zero, huge numbers and strange names, which make poor examples.
  const isOdd = ({ text }) => /\d{10}|""|[@#]|:0\}$/.test(text);

  // What a request is about: its first value, such as a key or the number of a trip.
  const subject = (request) => encode(request).match(/:\[?(\d+|"[^"]*")/)?.[1];

  // How poorly these requests show a store. It counts each key that is hard to read, and each kind of request that a key lacks.
  function keyFlaws(cards) {
    const keyed = cards.filter(({ subject }) => subject?.startsWith('"'));
    const count = (of) => new Set(keyed.map(of)).size;
    // It takes two keys to reach two shards.
    const keys = Math.max(2, count(({ subject }) => subject));
    const missing = count(({ kind }) => kind) * keys - count(({ kind, subject }) => kind + subject);
    return missing + keyed.filter(({ subject }) => !/^"\w+"$/.test(subject)).length;
  }

  // The requests that the reader can send. Checks rely on their workloads, for example on unique ids, or on writes going to
  // the primary. So all requests come from one workload, and only go where some workload sends their kind. If a kind
  // is only ever about the subject of an earlier request, it has to wait for such a request here, too.
  function deck(workloads, followsKeys) {
    const all = workloads.flat();
    for (const card of all) {
      card.text = encode(card.request);
      card.kind = String(card.text.match(/"[A-Z][a-z]\w*"/g));
      card.subject = subject(card.request);
    }
    const refersBack = (card, earlier) =>
      earlier.some(({ kind, subject }) => kind !== card.kind && subject && subject === card.subject);
    const standAlone = workloads.flatMap((cards) => cards.filter((card, index) => !refersBack(card, cards.slice(0, index))));
    const distinct = (cards, key) => [...new Map(cards.map((card) => [card[key], card])).values()];
    const worth = (cards) =>
      100 * distinct(cards, "kind").length +
      distinct(cards, "text").length -
      5 * cards.filter(isOdd).length -
      (followsKeys ? 3 * keyFlaws(cards) : 0);
    const best = workloads.toSorted((a, b) => worth(b) - worth(a))[0];

    // If a key lacks a kind of request, such as its read, one that may be repeated can come from another workload.
    const repeats = (card) => workloads.some((cards) => cards.filter(({ text }) => text === card.text).length > 1);
    const fillsGap = (card) => {
      const kinds = best.filter(({ subject }) => subject === card.subject).map(({ kind }) => kind);
      return followsKeys && kinds.length > 0 && !kinds.includes(card.kind) && repeats(card);
    };
    return distinct([...best, ...all.filter(fillsGap)], "text").map((card) => ({
      ...card,
      repeats: repeats(card),
      isFollowUp: !standAlone.some(({ kind }) => kind === card.kind),
      routes: [card, ...all.filter(({ kind }) => kind === card.kind)],
    }));
  }

  // What the plan says about a pending message or timer: the fault that makes it late, without its amount.
  const lateness = ({ kind, key, isCopy }) =>
    kind === "timer" ? { fault: "late", timer: key } : { fault: isCopy ? "duplicate" : "delay", message: key };
  const find = (plan, pattern) =>
    plan.faults.findLast((fault) => Object.keys(pattern).every((key) => same(pattern[key], fault[key])));
  function remove(plan, pattern) {
    const found = find(plan, pattern);
    plan.faults = plan.faults.filter((fault) => fault !== found);
  }

  // Makes a pending event happen at another time, if a plan can say so.
  function move(plan, event, at) {
    if (event.crash) find(plan, event.crash).down = at - event.crash.at;
    if (!event.key) return;
    remove(plan, lateness(event));
    if (at > event.earliest || event.isCopy) plan.faults.push({ ...lateness(event), extra: at - event.earliest });
  }

  // Makes the crash that waits for a sync of this node begin to wait at a later time.
  function moveCrash(plan, node, at) {
    const crash = plan.faults.findLast((fault) => waitsForSync(fault) && fault.node === node && fault.at <= at);
    const loss = find(plan, { fault: "lose-unsynced", node, at: crash.at });
    for (const fault of [crash, loss]) if (fault) fault.at = at;
  }

  // When a message would arrive without its delay in the plan. A slow link makes that later, and the reader cannot undo it.
  function earliestArrival(message, plan, trace) {
    const usual = message.sent + LATENCY;
    // A message that has waited for a paused node is due when the pause ends, which says nothing about its link.
    const hasWaited = trace.spans.some(({ what, until }) => what.kind === "paused" && what.node === message.to && until === message.at);
    return hasWaited ? usual : Math.max(usual, message.at - (find(plan, lateness(message))?.extra ?? 0));
  }

  // Adds to a pending event what steps need to know about it.
  function complete(event, { plan, trace, happened }) {
    if (event.kind === "message") {
      const message = trace.messages[event.message];
      if (!message) throw new Error("This run is too long to show. Start over.");
      const pending = { ...event, ...message, isCopy: message["copy-of"] !== null };
      return { ...pending, earliest: earliestArrival(pending, plan, trace) };
    }
    if (event.kind === "timer") return { ...event, earliest: event.at - (find(plan, lateness(event))?.extra ?? 0) };
    return event.kind === "restart" ? { ...event, crash: lastCrash({ plan, happened }, event.node) } : event;
  }

  // The pattern of the plan's latest crash of this node that has happened.
  function lastCrash({ plan, happened }, node) {
    const { fault = "crash", at } = lastOutage(happened, node) ?? {};
    const crash = { fault, node, at };
    return find(plan, crash) && crash;
  }

  // A step is `{ why, take }`: `why` says why it is impossible, if it is.
  class Game {
    // The plan that the game began with. All other faults are the reader's.
    given = { faults: [] };

    // `suite` takes a question and returns the answer, both as JSON. `cluster` can ask for five nodes.
    // A game that `followsKeys` suggests requests about the key that the reader used last, so that a write can be read back.
    static async of(suite, cluster = {}, { followsKeys = false } = {}) {
      const ask = async (question) => decode(await suite(encode({ ...question, ...cluster })));
      const about = await ask({});
      return Object.assign(new this(), { ask, about, cluster, followsKeys, deck: deck(about.workloads, followsKeys) });
    }

    get moment() {
      return this.history[this.index];
    }

    // The names of the nodes, and after them those of the liars' second copies.
    get names() {
      return this.moment.trace.nodes;
    }

    // The names of the nodes alone. A plan can have more or fewer of them than the scenario usually has.
    get members() {
      const copies = this.moment.trace.spans.filter(({ what }) => what.kind === "lying" && what.node !== what.id);
      return this.names.filter((_, node) => !copies.some(({ what }) => what.node === node));
    }

    // Starts a new run, or follows a plan until `at`. If the reader is the client, the check waits for the reader.
    async start(given, at = 0) {
      const { format, scenario, warmUp } = this.about;
      const plan = given || {
        format,
        scenario,
        ...this.cluster,
        random: 1,
        operations: [],
        faults: [],
        ...(this.deck.length && { "check-at": warmUp + 1 }),
      };
      this.given = plan;
      const history = [await this.look(plan, warmUp ? { at: warmUp - 1 } : { events: 0 })];
      if (at > 0) {
        const goal = await this.look(plan, { at });
        for (let events = Math.max(history[0].events + 1, goal.events - REWIND); events < goal.events; events++)
          history.push(await this.look(plan, { events }));
        history.push(goal);
      }
      Object.assign(this, { history, index: history.length - 1 });
    }

    // The moment at this place in the run of a plan, or the last one if the run ends earlier.
    async look(plan, place) {
      let { snapshot, failure, events } = await this.ask({ plan, ...place });
      const ended = !snapshot;
      if (ended) ({ snapshot } = await this.ask({ plan, events }));
      if (!snapshot)
        throw new Error(
          failure
            ? `The nodes cannot start. ${failure.place ?? ""}: ${failure.text}`
            : "Nothing happens in this scenario. Choose another.",
        );
      const moment = {
        ...snapshot,
        plan,
        place,
        failure,
        ended,
        left: events - snapshot.events,
        trace: JSON.parse(snapshot.trace),
        // Only the clients of the plan wait for their answers before they call again.
        busy: snapshot.busy.flatMap(({ planned }) => planned ?? []),
        waiting: snapshot.busy,
      };
      moment.pending = snapshot.pending
        .filter(({ kind, at }) => kind !== "fault" || !this.cuts(moment).some(({ end }) => end === at))
        .map((event) => complete(event, moment))
        .sort((a, b) => a.at - b.at || a.sequence - b.sequence);
      // Once a crash has met the sync that it waited for, the plan names that time, from which its restart counts.
      const crash = moment.happened.filter(waitsForSync).find(({ fault, node, at }) => !find(plan, { fault, node, at }));
      if (!crash) return moment;
      const settled = structuredClone(plan);
      moveCrash(settled, crash.node, crash.at);
      return this.look(settled, place);
    }

    async go(plan, place, note) {
      const moment = { ...(await this.look(plan, place)), note };
      this.history.splice(++this.index, Infinity, moment);
    }

    // The partitions that the reader has begun. Each ends right after this moment, and every step puts that off.
    cuts({ plan, now } = this.moment) {
      return plan.faults.filter(
        (cut) => cut.fault === "partition" && cut.end > now && cut.end < cut.start + LONGEST_CUT && !find(this.given, cut),
      );
    }

    // A copy of the plan, in which the reader's partitions last beyond `at`. If the check `waits`, it does so too.
    prolonged(at, waits = "check-at" in this.moment.plan) {
      const plan = structuredClone(this.moment.plan);
      if (waits && !this.moment.checking) plan["check-at"] = Math.max(plan["check-at"] ?? 0, at + 1);
      for (const cut of this.cuts({ ...this.moment, plan })) cut.end = Math.min(at + 1, cut.start + LONGEST_CUT);
      return plan;
    }

    // The plan for a step at `at`, before which nothing else happens.
    planUntil(at) {
      const plan = this.prolonged(at, this.deck.length > 0);
      // A crash waits for its sync only for a while.
      this.moment.nodes.forEach(({ doomed }, node) => doomed && moveCrash(plan, node, at));
      return plan;
    }

    // Makes one thing happen as soon as possible. Everything that was due before it has to wait.
    only(change, earliest = 0, note) {
      const at = Math.max(earliest, this.moment.now + TICK),
        plan = this.planUntil(at);
      for (const event of this.moment.pending) if (event.at <= at) move(plan, event, at + TICK);
      change(plan, at);
      return this.go(plan, { at }, note);
    }

    // "holds"; "doomed" if the run fails unless the reader prevents it; "failed"; or "kept" at the end of a good run.
    get verdict() {
      const { failure, ended, left, pending, checking } = this.moment;
      if (!failure || failure.kind === "undecided") return ended ? "kept" : "holds";
      const onlyCheckIsLeft = left === 0 || (this.index > 0 && !pending.length && !checking);
      return ended || (onlyCheckIsLeft && failure.kind === "broken") ? "failed" : "doomed";
    }

    // Whether the calls that prove the failure have happened, so that no move can avert it.
    get isProven() {
      const { failure, trace } = this.moment;
      const hasHappened = ({ node, called, isAnswered }) =>
        trace.calls.some((call) => call.node === node && call.called === called && (call.response !== null || !isAnswered));
      return failure?.proof?.every(hasHappened) ?? false;
    }

    // Whether the reader has broken the promise, even if the check will only notice that later.
    get isBroken() {
      return this.moment.failure?.kind === "broken" && (this.verdict === "failed" || this.isProven || !this.history[0].failure);
    }

    get over() {
      const { ended, left } = this.moment;
      return (ended || (this.verdict === "failed" && left === 0)) && "This run is over. Undo a move, or start over.";
    }

    get powerless() {
      return this.over || (this.moment.healed && "The scenario has healed the network. Undo to an earlier moment to interfere.");
    }

    // What the reader has done that the scenario never does. A correct design need not survive that.
    get excesses() {
      const { faults: allowed, explored, isAttack } = this.about;
      if (isAttack) return [];
      const own = this.moment.plan.faults.filter((fault) => !find(this.given, fault));
      const of = (...kinds) => own.filter(({ fault }) => kinds.includes(fault));
      const longest = (...kinds) => Math.max(0, ...of(...kinds).map(({ extra, down, start, end }) => extra ?? down ?? end - start));
      const losses = of("lose").length;
      const lostMachines = of("lose-machine").length;
      const crashes = of("crash").length;
      return [
        !explored &&
          !allowed.partition &&
          losses > (allowed.loss ? UNLUCKY : 0) &&
          `lost ${losses === 1 ? "a message" : `${losses} messages`}`,
        !allowed.duplication && of("duplicate").length > 0 && "duplicated a message",
        !explored &&
          longest("delay") > SLACK + Math.max(allowed.delay, allowed.partition) &&
          `held a message for ${time(longest("delay"))}`,
        !explored && longest("late") > SLACK + allowed.pause && `held a timer for ${time(longest("late"))}`,
        longest("partition") > allowed.partition && `cut the network for ${time(longest("partition"))}`,
        crashes > allowed.crashes && `caused ${crashes} crashes`,
        lostMachines > allowed.machineLosses && `destroyed ${lostMachines} machines`,
        longest("crash", "lose-machine") > SLACK + allowed.down && `kept a node down for ${time(longest("crash", "lose-machine"))}`,
      ].filter(Boolean);
    }

    // The periods of this kind that have not ended.
    spans(kind) {
      const { trace, now } = this.moment;
      return trace.spans.filter(({ what, until }) => what.kind === kind && until > now).map(({ what }) => what);
    }

    isPaused(node) {
      return this.spans("paused").some((span) => span.node === node);
    }

    // Whatever would happen next by itself.
    next() {
      const { plan, pending, events, checking } = this.moment;
      const first = pending[0];
      const waits = "check-at" in plan && !checking;
      return {
        why: this.over || (waits && !first && "Nothing is in flight, and no timer is running. Send a request."),
        take: () =>
          this.go(
            waits ? this.planUntil(first.at) : this.prolonged(first?.at ?? this.moment.now),
            { events: events + 1 },
            first?.kind === "give-up" && "A client gives up waiting.",
          ),
      };
    }

    // Lets the network work by itself for a while.
    wait(micros) {
      const at = this.moment.now + micros;
      return { why: this.over, take: () => this.go(this.prolonged(at), { at }) };
    }

    // The rest of the run, with its check.
    finish() {
      return { why: this.over, take: () => this.go(this.moment.plan, {}) };
    }

    // Delivers a message, or fires a timer.
    happen(event) {
      const { pending, now } = this.moment;
      const node = event.to ?? event.node;
      if (this.isPaused(node)) return { why: `The scenario has paused ${this.names[node]}. Press Step to let time pass.` };
      if (event === pending[0] && (event.at <= Math.max(event.earliest, now + TICK) || this.powerless))
        return this.inOrder(event);
      const earlier =
        event.kind === "timer" &&
        pending.find(({ kind, node, earliest }) => kind === "timer" && node === event.node && earliest < event.earliest);
      return {
        why: this.untouchable(event) || (earlier && `A node's timers fire in order, and ${nameOf(earlier)} is due first.`),
        take: () => this.only((plan, at) => move(plan, event, at), event.earliest),
      };
    }

    // Waits for an event that is next anyway. The scenario may still send a request before it.
    inOrder(event) {
      const take = async () => {
        while (!this.over && this.moment.pending.some(({ sequence }) => sequence === event.sequence)) await this.next().take();
      };
      return { why: this.over, take };
    }

    untouchable(event) {
      const arrival = event.earliest + (event.key ? (find(this.moment.plan, lateness(event))?.extra ?? 0) : 0);
      return (
        this.powerless ||
        (!event.key && "A node's message to itself does not cross the network.") ||
        (event.kind === "message" && arrival < this.moment.now && "This message already arrived, while its receiver was paused.")
      );
    }

    lose(event) {
      const take = () => {
        const plan = structuredClone(this.moment.plan),
          message = event.key;
        const copy = find(plan, { fault: "duplicate", message });
        remove(plan, { fault: "duplicate", message });
        // If one of two copies is lost, the other is the message.
        if (!event.isCopy) move(plan, event, event.earliest + (copy?.extra ?? 0));
        if (!copy) plan.faults.push({ fault: "lose", message });
        return this.go(plan, this.moment.place, `You lose the message “${nameOf(event)}” on its way to ${this.names[event.to]}.`);
      };
      return { why: this.untouchable(event), take };
    }

    duplicate(event) {
      const copy = { ...event, isCopy: true };
      const take = () => {
        const plan = structuredClone(this.moment.plan);
        move(plan, copy, event.at + TICK);
        return this.go(plan, this.moment.place, `You duplicate the message “${nameOf(event)}”.`);
      };
      return {
        why: this.untouchable(event) || (find(this.moment.plan, lateness(copy)) && "The network duplicates a message only once."),
        take,
      };
    }

    // Cuts a node off from all others, or only loses what it sends to `peer`.
    cut(copy, peer) {
      const node = this.idOf(copy);
      const isOneWay = peer !== undefined;
      const to = isOneWay ? [peer] : [...this.members.keys()].filter((other) => other !== node);
      const cut = { fault: "partition", from: [node], to, "one-way": isOneWay };
      return {
        why: this.powerless || (find({ faults: this.cuts() }, cut) && "You have made this cut already."),
        take: () => this.only((plan, at) => plan.faults.push({ ...cut, start: at, end: at + 1 }), 0, "You cut the network."),
      };
    }

    heal({ from, to }) {
      const cut = find({ faults: this.cuts() }, { from, to });
      return {
        why: this.powerless || (!cut && "This partition ends by itself. Let time pass."),
        take: () => this.only((plan, at) => (find(plan, { from, to, start: cut.start }).end = at), 0, "You heal the cut."),
      };
    }

    setClockAhead(node) {
      const { plan, place, now } = this.moment;
      const offset = Math.min(SKEW, this.about.faults.skew);
      const faults = [...plan.faults, { fault: "skew", node, offset, drift: 0 }];
      const hasBegun = now > 0 && now >= this.about.warmUp;
      return {
        why:
          (!offset && "In this scenario, all clocks are right.") ||
          ((hasBegun || find(plan, { fault: "skew", node })) && "A clock can be set only once, before any time has passed."),
        take: () => this.go({ ...plan, faults }, place, `You set ${this.names[node]}'s clock ${time(offset)} ahead.`),
      };
    }

    // The node under whose id this one runs.
    idOf(copy) {
      return this.spans("lying").find(({ node }) => node === copy)?.id ?? copy;
    }

    // The nodes that hear the first and the second copy of a node.
    listeners(id) {
      const of = (isFirst) => this.spans("lying").find((span) => span.id === id && (span.node === id) === isFirst)?.["heard-by"];
      return { first: of(true) ?? [...this.members.keys()].filter((peer) => peer !== id), second: of(false) ?? [] };
    }

    // Makes a node lie: from now on, `peers` hear only these of its `copies`, which are "first" and "second".
    lie(node, peers, copies) {
      const { liars: most = 0 } = this.about.faults;
      const lies = this.moment.plan.faults.filter((fault) => fault.fault === "lie" && fault.node !== node);
      const others = [...new Set(lies.map((lie) => this.names[lie.node]))];
      const before = this.listeners(node),
        after = {};
      for (const [copy, listeners] of Object.entries(before))
        after[copy] = [...this.members.keys()].filter((peer) =>
          peers.includes(peer) ? copies.includes(copy) : listeners.includes(peer),
        );
      return {
        why:
          this.powerless ||
          (!most && "This scenario's promise does not cover liars that you choose.") ||
          (others.length >= most && `This scenario's promise covers no liar besides ${others.join(" and ")}.`) ||
          (same(before, after) && "That would change nothing."),
        take: () =>
          this.only(
            (plan, at) => plan.faults.push({ fault: "lie", node, at, ...after }),
            0,
            `You change who hears ${this.names[node]}. Messages in flight still arrive.`,
          ),
      };
    }

    // Crashes a node "now", or "before" or "after" its next sync takes effect.
    crash(node, when) {
      const { names } = this;
      const { crashes, crashOf, down, loseUnsynced } = this.about.faults;
      const why =
        this.powerless ||
        (!crashes && "This scenario's promise does not cover crashes that you cause.") ||
        (crashOf &&
          !crashOf.includes(node) &&
          `This scenario's promise covers only crashes of ${crashOf.map((node) => names[node]).join(" and ")}.`) ||
        (this.moment.nodes[node].doomed && `${names[node]} is already set to crash at its next sync.`) ||
        (when === "before" && !loseUnsynced && "In this scenario, a crash loses no writes.");
      const change = (plan, at) => {
        plan.faults.push({ fault: "crash", node, at, down, ...(when !== "now" && { sync: 1 }) });
        if (loseUnsynced && when !== "after") plan.faults.push({ fault: "lose-unsynced", node, at });
      };
      const note = when !== "now" && `${names[node]} will crash just ${when} its next sync.`;
      return { why, take: () => this.only(change, 0, note) };
    }

    // Takes a node down together with its disk. Its next start is that of a replacement.
    destroy(node) {
      const { names } = this;
      const { machineLosses, crashOf, down } = this.about.faults;
      const { nodes, rebuilding = node } = this.moment;
      const why =
        this.powerless ||
        ((!machineLosses || (crashOf && !crashOf.includes(node))) && "This scenario's promise does not cover the loss of this machine.") ||
        (rebuilding !== node && `${names[rebuilding]} has not rebuilt yet. Until it has, no other machine can be lost.`) ||
        (nodes[node].doomed && `${names[node]} is already set to crash at its next sync.`);
      return { why, take: () => this.only((plan, at) => plan.faults.push({ fault: "lose-machine", node, at, down })) };
    }

    // Whether this node has lost its machine, and the replacement has not started yet.
    awaitsReplacement(node) {
      const { nodes, happened } = this.moment;
      return nodes[node].state === null && lastOutage(happened, node)?.fault === "lose-machine";
    }

    restart(node) {
      const { plan, now } = this.moment,
        crash = lastCrash(this.moment, node);
      const isOurs = crash && crash.at + (find(plan, crash).down ?? Infinity) >= now;
      return {
        why: this.powerless || (!isOurs && "The scenario crashed this node, and decides when it restarts."),
        take: () => this.only((plan, at) => move(plan, { crash }, at)),
      };
    }

    // The requests that a client can send to this node. Of each kind, the one that was used least is suggested.
    requests(node) {
      const { plan, busy, checking, nodes } = this.moment;
      const cards = this.deck
        .map((card) => ({
          ...card,
          routes: card.routes.filter((route) => route.node === node),
          used: plan.operations.filter(({ request }) => same(request, card.request)).length,
        }))
        .filter(({ routes }) => routes.length);
      const subjects = plan.operations.map(({ request }) => subject(request));
      const choices = (card) => cards.filter(({ subject }) => subject === card.subject).length;
      const key = subjects.at(-1) ?? cards.toSorted((a, b) => choices(b) - choices(a))[0]?.subject;
      const follows = (card) => this.followsKeys && card.subject === key && (!card.used || card.repeats);
      // Each node suggests what the workload sends to it, so two proposers begin with different values.
      const isOwn = (card) => card.node === node;
      const ranked = cards.toSorted((a, b) => isOdd(a) - isOdd(b) || follows(b) - follows(a) || a.used - b.used || isOwn(b) - isOwn(a));
      cards.sort((a, b) => a.kind.localeCompare(b.kind));
      return cards.map(({ kind, label, request, routes, used, repeats, isFollowUp }) => {
        const isSuggested = ranked.find((card) => card.kind === kind).request === request;
        // A node that serves several clients can serve one more.
        const clients = [...new Set(routes.map(({ client }) => client))];
        if (clients.length > 1) clients.push(Math.max(...clients, ...busy) + 1);
        const client = clients.find((client) => !busy.includes(client));
        const why =
          this.over ||
          (checking && "The scenario's check sends the requests now. Undo to an earlier moment to send yours.") ||
          (nodes[node].state === null && `${this.names[node]} is down. Restart it first.`) ||
          (isFollowUp && !subjects.includes(subject(request)) && "This request refers to another that you have not sent yet.") ||
          (used > 0 && !repeats && "This request can be sent only once in this scenario. Start over to send it again.") ||
          (client === undefined && "This client is still waiting for an answer. Deliver messages until it gets one.");
        return {
          label,
          isSuggested,
          why,
          take: () => this.only((plan, at) => plan.operations.push({ client, node, at, request })),
        };
      });
    }
  }

  globalThis.Faultline = { Game, SKEW, compile, decode, encode, suiteIn, time };
})();
