import assert from "node:assert/strict";
import { test } from "node:test";
import { range } from "../../../book/src/figures/base/settings.mjs";
import { BRANCHES, END, TRANSFERS } from "../../../book/src/figures/snapshot-cuts/model.mjs";
import { load } from "./book.mjs";

const { run, preset, answer } = await load("snapshot-cuts");
const TIMES = range(0, END);
const CUTS = TIMES.flatMap((a) => TIMES.flatMap((b) => TIMES.map((c) => ({ a, b, c }))));

/** Runs the branches at every relative speed. A branch can only receive a transfer that is in the network. */
function explore(clocks, balances, network, states = new Map()) {
  if (states.has(String(clocks))) return states;
  states.set(String(clocks), { balances, network });
  BRANCHES.forEach((branch, index) => {
    const now = clocks[index] + 0.5;
    const outgoing = TRANSFERS.find(({ from, sent }) => from === branch && sent === now);
    const incoming = TRANSFERS.find(({ to, received }) => to === branch && received === now);
    if (now > END || (incoming && !network.includes(incoming))) return;

    const balance = balances[index] + (incoming?.amount ?? 0) - (outgoing?.amount ?? 0);
    const inNetwork = network.filter((transfer) => transfer !== incoming).concat(outgoing ?? []);
    explore(clocks.with(index, clocks[index] + 1), balances.with(index, balance), inNetwork, states);
  });
  return states;
}

test("the consistent cuts are exactly the states that the bank could have been in", () => {
  const reachable = explore([0, 0, 0], [10, 10, 10], []);
  for (const cut of CUTS) {
    const [backup, state] = [run(cut), reachable.get(String(Object.values(cut)))];
    assert.equal(backup.consistent, Boolean(state), JSON.stringify(cut));
    if (state) assert.deepEqual([backup.balances, new Set(backup.inFlight)], [state.balances, new Set(state.network)]);
  }
});

test("only a consistent cut conserves the money", () => {
  for (const { consistent, total } of CUTS.map(run)) assert.ok(consistent ? total === 30 : total > 30);
});

test("the presets and the question show what they say", () => {
  assert.deepEqual(["Counted twice", "The same instant", "Far apart, but consistent"].map((label) => preset(label).consistent), [false, true, true]);
  assert.equal(answer(), "No");
});
