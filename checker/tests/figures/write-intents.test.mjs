import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./book.mjs";

const { figure, run, quoted } = await load("write-intents");
const runs = (policy) =>
  figure.controls.completed.values.map((completed) => run({ completed, policy }));

test("finishing the transaction moves the money once, wherever the coordinator crashes", () => {
  for (const { keys } of runs("finish")) {
    assert.deepEqual([keys.alice, keys.bob, keys.intent], [70, 130, false]);
  }
});

test("waiting leaves the key locked, and removing a committed intent creates money", () => {
  assert.deepEqual(runs("wait").map(({ keys }) => keys.intent), [true, true, false]);
  assert.deepEqual(runs("remove").map(({ total }) => total), [200, 230, 200]);
});

test("the lesson quotes the model", () => {
  quoted(`The accounts end up with $${run().total} between them`);
  quoted(`**${figure.controls.policy.options.finish}**`);
});
