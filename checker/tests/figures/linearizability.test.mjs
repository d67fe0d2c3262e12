import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./book.mjs";

const { figure, run, preset, quoted } = await load("linearizability");
const { controls, presets } = figure;
const placements = controls.write.values.flatMap((write) =>
  controls.a.values.flatMap((a) => controls.b.values.map((b) => ({ write, a, b }))),
);

test("every preset begins unsolved, and only a new value before an old one has no solution", () => {
  for (const [label, history] of Object.entries(presets)) {
    const solves = (points) => run({ ...history, ...points }).unexplained.length === 0;
    assert.ok(!solves({}), label);
    assert.equal(placements.some(solves), label !== "New, then old", label);
    assert.equal(preset(label).linearizable, placements.some(solves), label);
  }
});

test("the lesson quotes the model", () => {
  for (const points of placements) {
    assert.equal(run(points).unexplained.length === 0, points.write <= points.a);
  }
  quoted("the write's point has to come before A's");

  const [a, b] = preset("New, then old").reads;
  quoted(`**New, then old**, where A reads ${a.returned} and B reads ${b.returned}`);
});
