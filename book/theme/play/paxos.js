// @ts-check
// Reads a run of Paxos from its messages, because the stub defines those, but leaves a node's fields to the reader.
(() => {
  "use strict";
  const shared = /** @type {any} */ (globalThis).Faultline;

  /** @typedef {{ kind: string, ballot: string, value?: string, from: number, to: number, cause: number }} Message */
  /** @typedef {{ role: string, ballot?: string, value?: string, supporters?: number[] }} Proposer */

  const MESSAGE = /^(Prepare|Promise|Accept(?=\(\S+ \d+\))|Accepted)\((\d+\.\d+)(?:, (.*))?\)$/;
  /** @type {Record<string, string>} */
  const PHASES = { Prepare: "phase 1", Promise: "phase 1", Accept: "phase 2", Accepted: "phase 2" };
  const MOST_COLUMNS = 40;

  /** Follows what each node has said and heard. @param {BoardMoment["trace"]} trace @param {Message[]} messages */
  function follow({ events, nodes, calls }, messages) {
    /** @type {Proposer[]} */
    const proposers = nodes.map(() => ({ role: "acceptor" }));
    /** For each node and ballot, the value that it accepted, or null if it only promised. @type {Map<string, string | null>[]} */
    const votes = nodes.map(() => new Map());
    /** The values of the `Accept` messages that each node has received. @type {Map<string, string | undefined>[]} */
    const offered = nodes.map(() => new Map());
    let next = 0;
    events.forEach(({ node, what }, index) => {
      if (["crash", "machine-loss"].includes(what.kind)) proposers[node] = { role: "acceptor" };
      if (what.kind === "reply") proposers[node] = { role: "learner", value: calls[what.call].response?.match(/\d+/)?.[0] };
      if (what.kind === "deliver") {
        const { kind, ballot, value, from } = messages[what.message];
        const proposer = proposers[node];
        if (kind === "Accept") offered[node].set(ballot, value);
        else if (kind !== "Prepare" && PHASES[kind] === proposer.role && ballot === proposer.ballot) proposer.supporters?.push(from);
      }
      for (; messages[next]?.cause <= index; next++) {
        const { kind, ballot, value, from } = messages[next];
        const isNewPhase = proposers[from].role !== PHASES[kind] || proposers[from].ballot !== ballot;
        if (kind === "Promise") votes[from].set(ballot, votes[from].get(ballot) ?? null);
        else if (kind === "Accepted") votes[from].set(ballot, offered[from].get(ballot) ?? null);
        else if (kind && isNewPhase) proposers[from] = { role: PHASES[kind], ballot, value, supporters: [] };
      }
    });
    return { proposers, votes };
  }

  /** @type {ClusterReader} */
  function paxos({ trace, nodes }) {
    const messages = trace.messages.map((message) => {
      const [, kind = "", ballot = "", value] = message.contents.match(MESSAGE) ?? [];
      return { ...message, kind, ballot, value };
    });
    // If a design has other messages, or asks its own acceptor without one, the table would miss votes.
    const fits = messages.every(({ kind, contents }) => kind || contents.startsWith("Outbid"));
    if (!fits || (messages.length > 0 && !messages.some(({ from, to }) => from === to))) return undefined;

    const { proposers, votes } = follow(trace, messages);
    const begun = [...new Set(messages.flatMap(({ ballot }) => ballot || []))];
    const ballots = [...begun].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
    const color = (/** @type {string} */ ballot) => begun.indexOf(ballot) + 1;
    /** The value that a majority has accepted in a ballot. @param {string} ballot */
    const chosenIn = (ballot) => {
      const accepted = votes.map((own) => own.get(ballot));
      return accepted.find((value) => value && 2 * accepted.filter((other) => other === value).length > nodes.length);
    };
    /** @param {string} ballot @param {string | null | undefined} value @returns {ClusterCell | undefined} */
    const cell = (ballot, value) => {
      if (value === undefined) return undefined;
      if (value === null) return { kind: "plain", color: color(ballot), text: "P", description: "promised" };
      const isChosen = chosenIn(ballot) === value;
      return { kind: isChosen ? "solid" : "dashed", color: color(ballot), text: value, description: `accepted ${value}${isChosen ? ", chosen" : ""}` };
    };
    const decisive = ballots.filter(chosenIn);
    const chosen = [...new Set(decisive.map(chosenIn))];
    const columns = [...ballots.slice(-MOST_COLUMNS), ...Array(Math.max(0, 4 - ballots.length)).fill("")];
    return {
      number: "promise",
      support: "replies",
      nodes: proposers.map(({ role, ballot, value, supporters }, node) => {
        const promised = ballots.filter((ballot) => votes[node].has(ballot)).at(-1) ?? "–";
        return {
          role: nodes[node].state === null ? "down" : role,
          leads: role === "learner",
          number: promised,
          color: color(promised),
          detail: [ballot && `ballot ${ballot}`, value && (ballot ? value : `learned ${value}`)].filter(Boolean).join(": "),
          supporters,
          timer: "Retry",
        };
      }),
      table: {
        title: "What the acceptors have replied",
        corner: "ballot",
        columns,
        rows: votes.map((own) => ({ cells: columns.map((ballot) => cell(ballot, own.get(ballot))) })),
        legend: [
          { kind: "plain", color: 1, text: "P", description: "promised" },
          { kind: "dashed", color: 1, text: "v", description: "accepted v" },
          { kind: "solid", color: 1, text: "v", description: "chosen" },
        ],
        note: chosen.length ? `${chosen[0]} was chosen in ballot ${decisive[0]}.` : "No value is chosen yet.",
        alarm: chosen.length > 1 ? `Both ${chosen[0]} and ${chosen[1]} are chosen.` : undefined,
      },
    };
  }

  shared.protocols.set("paxos", paxos);
})();
