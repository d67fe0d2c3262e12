import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./book.mjs";

const { figure, run, quoted } = await load("late-duplicate");
const reads = (receipts) =>
  figure.controls.delay.values.map((delay) => run({ delay, receipts }).read);

test("only receipts on disk protect the newer write whenever the duplicate arrives", () => {
  assert.deepEqual(reads("none"), [2, 1, 1]);
  assert.deepEqual(reads("memory"), [2, 2, 1]);
  assert.deepEqual(reads("disk"), [2, 2, 2]);
});

test("the lesson quotes the model", () => {
  const { memory } = figure.controls.receipts.options;
  quoted(`The read returns ${run().read}, although`);
  quoted(`**${memory}**, and the read returns ${run({ receipts: "memory" }).read}.`);
});
