import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { ORDERS, execute, moveEarlier } from "../../../book/src/figures/transactions/model.mjs";
import { WORKLOADS } from "../../../book/src/figures/transactions/workloads.mjs";
import { load } from "./book.mjs";

const { run, preset, answer } = await load("transactions");

/** Whether running the committed transactions one at a time can give the same reads and the same rows. */
function isSerializable({ transactions, rows }, workload) {
  return [[0, 1], [1, 0]].some((clients) => {
    const serial = { ...workload.rows };
    for (const client of clients.filter((client) => transactions[client].state === "committed")) {
      if (!isDeepStrictEqual(transactions[client].seen, serial)) return false;
      const change = workload.write(serial, client);
      if (change) serial[change.row] = change.value;
    }
    return isDeepStrictEqual(serial, rows);
  });
}

// Of the C(6, 3) = 20 orders, all but 2 overlap. In 2 × C(4, 2) = 12, both read before either writes.
for (const [isolation, workload, anomalies, aborts] of [
  ["committed", "likes", 18, 0],
  ["committed", "on-call", 18, 0],
  ["snapshot", "likes", 0, 18],
  ["snapshot", "on-call", 18, 0],
  ["locking", "likes", 0, 12],
  ["locking", "on-call", 0, 12],
  ["optimistic", "likes", 0, 18],
  ["optimistic", "on-call", 0, 18],
]) {
  test(`${isolation}, ${workload}: ${anomalies} orders are not serializable, and ${aborts} abort`, () => {
    const { all } = run({ isolation, workload });
    for (const one of all) {
      assert.equal(one.anomalous, !isSerializable(one, WORKLOADS[workload]), one.order);
      assert.equal(one.steps.length, 6, "no step waits forever");
      assert.ok(one.transactions.some(({ state }) => state === "committed"));
    }
    assert.deepEqual([all.filter((one) => one.anomalous).length, all.filter((one) => one.aborted).length], [anomalies, aborts]);
  });
}

test("a second writer waits for the first, except under optimistic control", () => {
  const waits = (isolation) => run({ isolation, order: "ababab" }).steps.some(({ waited }) => waited);
  assert.deepEqual(["committed", "snapshot", "optimistic"].map(waits), [true, true, false]);
});

test("moving steps earlier reaches every order", () => {
  const reached = new Set(["aaabbb"]);
  for (const order of reached) {
    const schedule = { order, isolation: "optimistic", workload: "likes" };
    for (const step of execute(schedule).steps) reached.add(moveEarlier(schedule, step) ?? order);
  }
  assert.deepEqual([...reached].sort(), ORDERS);
});

test("the presets and the question show what they say", () => {
  assert.deepEqual([preset("Lost update").rows.likes, preset("Waiting for a lock").rows.likes], [6, 7]);
  assert.equal(preset("Deadlock").aborted.words, "deadlock");
  assert.equal(preset("Failed validation").aborted.operation, "Commit");
  assert.equal(answer(), "18 orders");
});
