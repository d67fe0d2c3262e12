// @ts-check
// Lets a board play a module that `record` built for plans of format 1 and traces of format 2.
// It follows checker/formats/src/migrations.rs and checker/course/src/recordings/migrations/trace.rs.
(() => {
  "use strict";
  const shared = /** @type {any} */ (globalThis).Faultline;
  const { decode, encode } = shared;

  /** @typedef {Record<string, any>} Json */
  /** @typedef {(question: string) => Promise<string>} Suite */

  const MARKER = 2 ** 32 - 1; // the `copy` of a slow link, and the `sync` of a lost machine
  const FIRST_OF_CHECK = 1000;
  const FIRST_OF_DETOUR = 1_000_000_000;

  /** @param {Json} fault @returns {Json} */
  function earlierFault(fault) {
    const { from, to, extra, last } = fault;
    if (fault.fault === "slow-link") return { fault: "delay", message: { from, to, contents: 0, copy: MARKER }, extra };
    if (fault.fault === "lose-machine") return { ...fault, fault: "crash", sync: MARKER };
    if (fault.fault === "cluster-size") return { fault: "skew", node: last, offset: 0, drift: 0 };
    return fault;
  }

  /** @param {Json} plan */
  const earlierPlan = (plan) => ({
    ...plan,
    format: 1,
    faults: plan.faults.map(earlierFault),
    operations: plan.operations.map((/** @type {Json} */ operation) => ({ client: FIRST_OF_CHECK, ...operation })),
  });

  /** @param {Json} fault @returns {Json} */
  function currentFault(fault) {
    const { message, extra, node, at, down } = fault;
    if (fault.fault === "delay" && message.copy === MARKER) return { fault: "slow-link", from: message.from, to: message.to, extra };
    if (fault.sync === MARKER) return { fault: "lose-machine", node, at, down };
    if (fault.fault === "skew" && !fault.offset && !fault.drift) return { fault: "cluster-size", last: node };
    return fault;
  }

  /** @param {number} number */
  function currentClient(number) {
    if (number >= FIRST_OF_DETOUR) return { detour: number - FIRST_OF_DETOUR };
    return number >= FIRST_OF_CHECK ? { check: number - FIRST_OF_CHECK } : { planned: number };
  }

  /** Changes only the events that a board tells apart. @param {Json} what */
  function currentEvent(what) {
    if (what.kind === "crash" && what.lost[0] === "(the whole machine)") return { kind: "machine-loss" };
    if (what.kind !== "note") return what;
    return what.text === "the rebuild ends here" ? { kind: "note", note: "rebuilt" } : { ...what, note: "noted" };
  }

  /** @param {Json} snapshot */
  function currentSnapshot(snapshot) {
    const trace = JSON.parse(snapshot.trace);
    for (const call of trace.calls) call.client = currentClient(call.client);
    for (const event of trace.events) event.what = currentEvent(event.what);
    const [happened, busy] = [snapshot.happened.map(currentFault), snapshot.busy.map(currentClient)];
    return { ...snapshot, happened, busy, trace: JSON.stringify(trace) };
  }

  /** Returns a suite that takes and gives the current formats. @param {Suite} suite @returns {Suite} */
  shared.migrated = (suite) => {
    // A game asks for the description of the scenario first, which names the module's format.
    let isEarlier = false;
    return async (text) => {
      const question = decode(text);
      if (!question.plan) {
        const about = decode(await suite(text));
        isEarlier = about.format === 1;
        return encode(isEarlier ? { ...about, format: 2 } : about);
      }
      if (!isEarlier) return suite(text);

      const answer = decode(await suite(encode({ ...question, plan: earlierPlan(question.plan) })));
      return encode({ ...answer, snapshot: answer.snapshot && currentSnapshot(answer.snapshot) });
    };
  };
})();
