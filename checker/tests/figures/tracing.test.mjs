import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./book.mjs";

const { figure, run, preset, quoted, answer } = await load("tracing");
const { controls } = figure;
const TIMEOUTS = controls.user.values.flatMap((user) =>
  controls.prices.values.flatMap((prices) => controls.rates.values.map((rates) => ({ user, prices, rates }))),
);
const parentOf = (spans, row) => spans.slice(0, row).findLast(({ depth }) => depth < spans[row].depth);

test("the default is the trace that the lesson prints", () => {
  const { spans, wasted } = run();
  assert.deepEqual(spans.map(({ outcome }) => outcome), ["ok", "ok", "ok", "ok", "timeout", "timeout", "ok"]);
  spans.forEach(({ name, start, end }, row) => quoted(`${name} ${parentOf(spans, row)?.name ?? "–"} ${start} ${end - start} █`));
  assert.equal(wasted, 2 * (300 - 200));
});

test("propagating the remaining time ends all waste, and changes nothing for the user", () => {
  for (const timeouts of TIMEOUTS) {
    const [without, { spans, wasted, end, outcome }] = [run(timeouts), run({ ...timeouts, propagation: "remaining" })];
    assert.deepEqual([wasted, end, outcome], [0, without.end, without.outcome], JSON.stringify(timeouts));
    assert.ok(spans.every(({ stop }, row) => stop <= (parentOf(spans, row)?.stop ?? timeouts.user)));
  }
});

test("skew matters only to timestamps", () => {
  assert.deepEqual(run({ propagation: "remaining", skew: 200 }), run({ propagation: "timestamp" }));
  assert.equal(run({ propagation: "timestamp", skew: -50 }).wasted, 2 * 50);
  const calls = preset("A skewed clock").spans.filter(({ name }) => name === "rates");
  assert.deepEqual(calls.map(({ start, stop, outcome }) => [stop - start, outcome]), Array(3 * 3).fill([0, "error"]));
});

test("the lesson quotes the model", () => {
  const { start, stop } = run().spans.find(({ outcome }) => outcome === "timeout");
  quoted(`would have finished in ${stop - start} ms each`);
  quoted(`*faster*, at ${preset("A longer timeout").end} ms`);
  quoted(`a total of ${preset("Short timeouts").wasted.toLocaleString("en-US")} ms`);
  quoted(`is ${figure.presets["A skewed clock"].skew} ms ahead`);
  assert.equal(answer(), "6 calls");
});
