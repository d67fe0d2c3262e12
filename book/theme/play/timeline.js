// Tells a run so far: one sentence per event, beside one line per node with the messages between them.
(() => {
  "use strict";
  const { make, sayLabel, sayResponse, saySentence, time } = Faultline;

  const ROW = 24; // pixels of a row with one line, as in the style sheet
  const ROWS = 50;
  const MOST_SENTENCES = 4; // about one step
  const MOST_LISTED = 10;
  const CAPTIONS = { "broken-assumption": "what if: ", "torn-write": "torn write: " };

  const hue = (node) => `play-hue-${node % 6}`;

  function listed(words) {
    const shown = words.length > MOST_LISTED ? [...words.slice(0, 3), `${words.length - 3} others`] : words;
    return new Intl.ListFormat("en").format(shown);
  }

  const responds = (call) => `responds to “${sayLabel(call.request)}” with “${sayResponse(call)}”`;

  // One sentence for the arrival of messages that have the same label.
  function arrival(nodes, messages) {
    const [{ label }] = messages;
    const [senders, receivers] = ["from", "to"].map((end) => [...new Set(messages.map((message) => nodes[message[end]]))]);
    const subject = `${listed(receivers)} ${receivers.length > 1 ? "receive" : "receives"}`;
    const isOneEach = senders.length === 1 && messages.length === receivers.length;
    const object = isOneEach ? `the message “${label}”` : `“${label}” messages`;
    const origins = senders.map((sender) => (receivers.length === 1 && sender === receivers[0] ? "itself" : sender));
    return `${subject} ${object} from ${listed(origins)}`;
  }

  function startsReplacement(events, restart) {
    const earlier = events.slice(0, events.indexOf(restart));
    const crash = earlier.findLast(({ node, what }) => node === restart.node && ["crash", "machine-loss"].includes(what.kind));
    return crash?.what.kind === "machine-loss";
  }

  // A name from the code, such as `Have` or `Stored`, can be any part of speech. So a sentence
  // quotes it, and says whether it is a request, a response, a message or a timer.
  function sentence({ nodes, calls, messages, events }, event) {
    const { node, what } = event;
    const name = nodes[node];
    const call = calls[what.call];
    switch (what.kind) {
      case "request":
        return `A ${"planned" in call.client ? "client" : "test client"} sends the request “${sayLabel(call.request)}” to ${name}`;
      case "reply":
        return `${name} ${responds(call)}`;
      case "deliver":
        return arrival(nodes, [messages[what.message]]);
      case "timer":
        return `The timer “${sayLabel(what.timer)}” fires at ${name}`;
      case "note":
        return what.note === "rebuilt" ? `${name} has rebuilt` : `${name} logs “${saySentence((CAPTIONS[what.note] ?? "") + what.text, nodes)}”`;
      case "machine-loss":
        return `${name}'s machine is destroyed, along with its disk`;
      case "crash": {
        const keys = listed(what.lost.map((key) => `“${key}”`));
        return keys ? `${name} crashes and loses its unsynced writes to ${keys}` : `${name} crashes`;
      }
      case "restart":
        return startsReplacement(events, event) ? `A replacement for ${name} starts with an empty disk` : `${name} restarts`;
      case "heal":
        return "The network heals";
      default:
        return null;
    }
  }

  const FATES = { lost: "is lost", cut: "is lost in a partition", "node-down": "is lost because that node is down" };

  // The rows of a trace. `event` is an index into its events; a lost message follows the event that sent it.
  function rows(trace) {
    const events = trace.events.map((event, index) => ({
      ...event,
      ...event.what,
      id: index,
      event: index,
      text: sentence(trace, event),
    }));
    const losses = trace.messages.flatMap(({ fate, label, to, cause, sent }, message) =>
      fate.kind in FATES
        ? {
            kind: "lost",
            id: `${cause} ${to} ${label}`,
            event: cause,
            at: sent,
            message,
            text: `The message “${label}” to ${trace.nodes[to]} ${FATES[fate.kind]}`,
          }
        : [],
    );
    return [...events.filter(({ text }) => text), ...losses].sort((a, b) => a.event - b.event);
  }

  // Joins the rows that read better as one sentence: messages with the same label that arrive
  // one after another, and a response with the event just before it.
  function sentences({ nodes, calls, messages }, rows) {
    const left = [...rows];
    const said = [];
    while (left.length > 0) {
      const row = left.shift();
      let { text } = row;

      if (row.kind === "deliver") {
        const group = [messages[row.message]];
        while (left[0]?.kind === "deliver" && messages[left[0].message].label === group[0].label)
          group.push(messages[left.shift().message]);
        text = arrival(nodes, group);
        if (left[0]?.kind === "reply" && group.every(({ to }) => to === left[0].node))
          text += `, and ${responds(calls[left.shift().call])}`;
      } else if (row.kind === "request" && left[0]?.kind === "reply" && left[0].call === row.call) {
        text += `, which responds with “${sayResponse(calls[left.shift().call])}”`;
      }
      said.push(`${text}.`);
    }
    return said;
  }

  // What has happened between two moments, in words.
  function news(before, moment) {
    const known = new Set(rows(before.trace).map(({ id }) => id));
    const all = rows(moment.trace).filter(({ id }) => !known.has(id));

    let told = sentences(moment.trace, all);
    // Of a long stretch, the responses matter most.
    if (told.length > MOST_SENTENCES) {
      const important = all.filter(({ kind }) => ["reply", "crash", "machine-loss", "restart", "note"].includes(kind));
      told = sentences(moment.trace, important.slice(-MOST_SENTENCES));
    }
    return (
      (before.events === moment.events || !told.length ? moment.note : told.join(" ")) ||
      `${moment.ended ? "The run ends at" : "It is now"} ${time(moment.now)}.`
    );
  }

  // `list` has been laid out, with one item for each row.
  function graph(trace, shown, list) {
    const lane = Math.min(20, 100 / trace.nodes.length),
      height = list.offsetHeight;
    const x = (node) => lane * (node + 0.5),
      y = (row) => (list.children[row]?.offsetTop ?? -ROW) + ROW / 2;
    // A message that has not arrived ends on its way, in a cross or an envelope.
    const arrow = ({ from, to, cause }, row, kind) => {
      const start = y(shown.findIndex(({ id }) => id === cause)),
        end = x(to) + (kind === "deliver" ? 0 : Math.sign(from - to) * lane * 0.4);
      const tip = { lost: "m-4-4l8 8m0-8l-8 8", flying: "m-6-4h12v9h-12zl6 5l6-5" }[kind];
      return [
        make("path", { class: `play-arrow play-is-${kind} ${hue(from)}`, d: `M${x(from)} ${start}L${end} ${y(row)}` }),
        tip && make("path", { class: `play-tip play-is-${kind} ${hue(from)}`, d: `M${end} ${y(row)}${tip}` }),
      ];
    };
    return make(
      "svg",
      { width: lane * trace.nodes.length, height, "aria-hidden": "true" },
      ...trace.nodes.map((_, node) => make("path", { class: `play-lane ${hue(node)}`, d: `M${x(node)} 0V${height}` })),
      ...shown.flatMap(({ message, kind }, row) => (message === undefined ? [] : arrow(trace.messages[message], row, kind))),
      ...trace.messages
        .filter(({ fate }) => fate.kind === "in-flight")
        .flatMap((message) => arrow(message, shown.length, "flying")),
      ...shown.map(
        ({ node, kind }, row) =>
          Number.isInteger(node) &&
          make("circle", { class: `play-dot play-is-${kind} ${hue(node)}`, cx: x(node), cy: y(row), r: 4 }),
      ),
    );
  }

  // A click on a row calls `visit` with the index of its event.
  function timeline({ trace, now }, visit) {
    const shown = rows(trace).slice(-ROWS);
    const lines = shown.map(({ text, at, kind, event }) =>
      make(
        "li",
        { class: `play-is-${kind}`, title: `${time(at)}: ${text}. Click to go back here.`, onclick: () => visit(event) },
        text,
      ),
    );
    const list = make("ol", {}, ...lines, make("li", { class: "play-is-now" }, `now: ${time(now)}`));
    // Sentences wrap, so the arrows follow the layout.
    const observer = new ResizeObserver(() =>
      list.isConnected ? list.previousSibling.replaceWith(graph(trace, shown, list)) : observer.disconnect(),
    );
    observer.observe(list);
    return [graph(trace, [], list), list];
  }

  Object.assign(Faultline, { hue, news, timeline });
})();
