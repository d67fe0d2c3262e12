// @ts-check
// Reads a Raft cluster from the fields and disk keys that the stubs define. What a design has renamed or reshaped is left out.
(() => {
  "use strict";
  const shared = /** @type {any} */ (globalThis).Faultline;
  const { say, values } = shared;

  /** @typedef {{ term: number, command: string }} Entry */
  /** @typedef {{ base: number, entries: Entry[], committed: number }} Log `base` is the last index in the snapshot. */

  const ROLES = ["Follower", "Candidate", "Leader"];
  const MOST_COLUMNS = 40;

  /** Keys on a disk are in quotes. @param {DebugValue | undefined} value @param {string} name */
  const field = (value, name) => value?.items?.find(({ key }) => key === name || key === `"${name}"`);
  /** @param {DebugValue | undefined} value */
  const number = (value) => (value && /^\d+$/.test(value.head) ? Number(value.head) : NaN);

  /** @param {DebugValue | undefined} list @param {number} base @param {number} committed @returns {Log | undefined} */
  function logOf(list, base, committed) {
    if (list?.open !== "[" || Number.isNaN(base)) return undefined;
    const entries = (list.items ?? []).map((entry) => {
      const rest = entry.items?.filter((item) => item !== field(entry, "term")) ?? [];
      return { term: number(field(entry, "term")), command: rest.map((item) => say(item)).join(", ") };
    });
    // With a placeholder from term 0, every index would be off by one.
    return entries.every(({ term }) => term > 0) ? { base, entries, committed } : undefined;
  }

  /** @param {string} state @param {string[]} names @param {boolean} hasSnapshots */
  function inMemory(state, names, hasSnapshots) {
    const [server] = values(state, names);
    const base = hasSnapshots ? number(field(field(server, "snapshot"), "index")) : 0;
    return {
      role: field(server, "role")?.head ?? "",
      term: number(field(server, "term")),
      vote: field(server, "voted_for")?.items?.[0]?.head,
      votes: field(server, "votes")?.items?.map(({ head }) => names.indexOf(head)),
      log: logOf(field(server, "log"), base, number(field(server, "committed"))),
    };
  }

  /** @param {BoardMoment["nodes"][0]["disk"]} disk */
  function onDisk(disk) {
    /** @type {Record<string, DebugValue>} */
    const { term, snapshot, log } = Object.fromEntries(disk.map(([key, text]) => [key, values(text ?? "", [])[0]]));
    const base = snapshot ? number(field(snapshot.items?.[0], "index")) : 0;
    return { role: "Down", term: number(term), vote: undefined, votes: undefined, log: logOf(log, base, NaN) };
  }

  /** @type {WeakMap<BoardMoment, ReturnType<typeof inMemory>[]>} */
  const parsed = new WeakMap();

  /** @param {BoardMoment} moment @param {boolean} hasSnapshots */
  function serversAt(moment, hasSnapshots) {
    const { nodes, trace } = moment;
    const servers = parsed.get(moment) ?? nodes.map(({ state, disk }) => (state === null ? onDisk(disk) : inMemory(state, trace.nodes, hasSnapshots)));
    parsed.set(moment, servers);
    return servers;
  }

  /** Reports the first committed entry that its node has replaced, or in whose place another was committed. @param {{ log?: Log }[][]} history */
  function overwritten(history) {
    /** @type {number[][]} */
    const terms = history[0].map(() => []);
    for (const [node, { log }] of history.flatMap((servers) => [...servers.entries()])) {
      if (!log) continue;
      for (const [offset, { term }] of log.entries.entries()) {
        const index = log.base + offset + 1;
        const committed = terms[node][index] ?? term;
        if (committed !== term) return `Entry ${index} from term ${committed} was committed, and then overwritten.`;
        // The commit index of a node that is down is NaN.
        const isCommitted = index <= log.committed;
        if (!isCommitted) continue;

        const rival = terms.map((others) => others[index] ?? term).find((other) => other !== term);
        if (rival !== undefined) return `Entry ${index} was committed twice: from term ${rival}, and from term ${term}.`;
        terms[node][index] = term;
      }
    }
    return undefined;
  }

  /** @param {Log | undefined} log @param {number} index @returns {ClusterCell | undefined} */
  function cell(log, index) {
    if (log && index <= log.base) return { kind: "snapshot", text: "S", description: "in the snapshot" };
    const entry = log?.entries[index - log.base - 1];
    if (!log || !entry) return undefined;
    const isCommitted = index <= log.committed;
    const description = `term ${entry.term}${isCommitted ? ", committed" : ""}: ${entry.command}`;
    return { kind: isCommitted ? "solid" : "dashed", color: entry.term, text: String(entry.term), description };
  }

  /** @param {(Log | undefined)[]} logs @returns {ClusterTable} */
  function table(logs) {
    const last = Math.max(6, ...logs.map((log) => (log ? log.base + log.entries.length : 0)));
    const length = Math.min(last, MOST_COLUMNS);
    const indexes = Array.from({ length }, (_, column) => last - length + column + 1);
    /** @type {ClusterCell[]} */
    const legend = [
      { kind: "dashed", text: "2", color: 2, description: "entry from term 2" },
      { kind: "solid", text: "2", color: 2, description: "committed" },
    ];
    if (logs.some((log) => log?.base)) legend.push({ kind: "snapshot", text: "S", description: "in the snapshot" });
    return {
      title: "Logs",
      corner: "index",
      columns: indexes.map(String),
      summary: "commit",
      rows: logs.map((log) => ({
        cells: indexes.map((index) => cell(log, index)),
        summary: log && log.committed >= 0 ? String(log.committed) : "–",
      })),
      legend,
    };
  }

  /** @param {boolean} hasSnapshots @returns {ClusterReader} */
  const raft = (hasSnapshots) => (moment, earlier) => {
    const history = [...earlier, moment].map((moment) => serversAt(moment, hasSnapshots));
    const servers = history[earlier.length];
    // The first moment says whether the design fits, even if all nodes are down now.
    const running = [...history[0], ...servers].filter(({ role }) => role !== "Down");
    if (!running.every(({ role, term }) => ROLES.includes(role) && term >= 0)) return undefined;
    const hasLogs = running.every(({ log }) => log);
    const hasLeader = (/** @type {number} */ term) => servers.some((server) => server.role === "Leader" && server.term === term);
    const logs = servers.map(({ log }) => log);
    return {
      number: "term",
      support: "votes",
      nodes: servers.map(({ role, term, vote, votes }) => ({
        role: role.toLowerCase(),
        leads: role === "Leader",
        number: term >= 0 ? String(term) : "–",
        color: term,
        detail: role === "Follower" && vote && !(hasLogs && hasLeader(term)) ? `voted for ${vote}` : "",
        supporters: role === "Candidate" && !votes?.includes(-1) ? votes : undefined,
        timer: role === "Leader" ? "Heartbeat" : "Election",
      })),
      table: hasLogs ? { ...table(logs), alarm: overwritten(history) } : undefined,
    };
  };

  for (const exercise of ["raft-election", "raft-log"]) shared.protocols.set(exercise, raft(false));
  for (const exercise of ["raft-snapshot", "raft-membership", "replicated-kv"]) shared.protocols.set(exercise, raft(true));
})();
