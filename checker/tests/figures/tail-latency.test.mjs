import assert from "node:assert/strict";
import { test } from "node:test";
import { percent } from "../../../book/src/figures/base/elements.mjs";
import { Random, percentiles } from "../../../book/src/figures/base/random.mjs";
import { loadPage, percentile } from "../../../book/src/figures/tail-latency/model.mjs";
import { load, near } from "./book.mjs";

const { figure, run, preset, quoted, answer } = await load("tail-latency");
const duration = (page) => Math.max(...page.map(({ done }) => done));

test("a page is slow if any call is, and a hedged call only if both requests are", () => {
  for (const calls of [1, 20, 200]) {
    near(run({ calls }).slowPages, 1 - 0.99 ** calls, 1e-6);
    near(run({ calls, hedge: 50 }).slowPages, 1 - 0.9999 ** calls, 1e-6);
  }
});

test("the calculated percentiles and extra load agree with sampled page loads", () => {
  for (const hedge of [0, 30, 100, Infinity]) {
    const [system, random] = [{ calls: 10, slow: 0.02, typical: 30, hedge }, new Random(1)];
    const pages = Array.from({ length: 20_000 }, () => loadPage(system, random));
    const { p50, p99, extra, page } = run(system);
    percentiles(pages.map(duration), [50, 99]).forEach((sampled, index) => near(sampled, [p50, p99][index], 0.04));
    near(pages.flat().filter(({ first }) => first > hedge).length / 200_000, extra, 0.05);
    if (hedge === Infinity) near(duration(page), p50, 0.1);
  }
});

test("hedging is drawn on the same calls", () => {
  const originals = (label) => preset(label).page.map(({ first }) => first);
  assert.deepEqual(originals("Hedge at p95"), originals("100 calls"));
});

test("a call ends when the first of its two requests returns", () => {
  for (const { first, second, done } of preset("Hedge under overload").page) assert.equal(done, Math.min(first, 17 + second));
});

test("the lesson quotes the model", () => {
  quoted(`${Math.round(100 * run().slowPages)} out of 100 page loads`);
  const jump = figure.controls.calls.values.find((calls) => run({ calls }).p50 === 1000);
  quoted(`between ${jump - 1} and ${jump} calls`);
  const p95 = percentile({ ...figure.defaults, calls: 1 }, 0.95);
  assert.equal(figure.presets["Hedge at p95"].hedge, p95);
  const { p50, extra, slowPages } = preset("Hedge at p95");
  quoted(`after ${p95} ms cuts the median from a second to ${p50} ms, for ${percent(extra)} more requests`);
  quoted(`Just under ${Math.ceil(1000 * slowPages) / 10}% of page loads`);
  quoted(`now sends ${percent(preset("Hedge under overload").extra)} more requests`);
  assert.equal(answer(), "About 1,000\u00a0ms");
});
