import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./book.mjs";

const { figure, run, preset, quoted } = await load("paxos-register");
const cases = figure.controls.reached.values.flatMap((reached) =>
  Object.keys(figure.controls.majority.options).map((majority) => ({ reached, majority })),
);

test("a chosen attempt always survives, and one on a single acceptor only if it is asked", () => {
  for (const { reached, majority } of cases) {
    const expected = reached >= 2 || (reached === 1 && majority.includes("a1"));
    assert.equal(run({ reached, majority }).survived, expected, `${reached}, ${majority}`);
  }
});

test("a surviving attempt counts twice, unless the register has receipts", () => {
  for (const settings of cases) {
    const { total, survived } = run(settings);
    assert.equal(total, survived ? 12 : 11);
    assert.equal(run({ ...settings, receipts: true }).total, 11);
  }
});

test("the lesson quotes the model", () => {
  quoted(`adds 1 again, so the counter ends at ${run().total}.`);
  quoted(`the retry is needed to reach ${preset("The attempt vanishes").total}.`);
});
