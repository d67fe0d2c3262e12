import assert from "node:assert/strict";
import { test } from "node:test";
import { LATENCY, estimate, stateAt } from "../../../book/src/figures/phi-accrual/model.mjs";
import { phi, zScore } from "../../../book/src/figures/phi-accrual/normal.mjs";
import { load, near } from "./book.mjs";

const { figure, run, preset, quoted, answer } = await load("phi-accrual");

test("φ agrees with the quantiles of the normal distribution", () => {
  for (const [level, z] of [[1, 1.281552], [2, 2.326348], [3, 3.090232], [8, 5.612001], [12, 7.034484]]) {
    near(phi(z), level, 1e-5);
    near(zScore(level), z, 1e-5);
  }
  near(10 ** -phi(-1.281552), 0.9, 1e-5);
});

test("an estimate uses only the preceding window, and respects the minimum", () => {
  const { gaps, means, deviations } = estimate(Float64Array.of(1, 3, 3, 9, 50), 0.5, 2);
  assert.deepEqual([[...gaps], [...means], [...deviations]], [[3, 9, 50], [2, 3, 6], [1, 0.5, 3]]);
});

test("with normal intervals, one in 10^φ causes a false positive", () => {
  for (const threshold of [1, 2, 3]) {
    const { falsePositives, predicted, detection } = run({ threshold, link: "jittery" });
    near(predicted, 86_400 / 10 ** threshold, 1e-9);
    near(falsePositives, predicted, 0.1);
    near(detection, 1 + 0.2 * zScore(threshold), 0.01);
  }
});

test("on the lossy link, every run of lost heartbeats causes a false positive", () => {
  near(run(figure.question.settings).falsePositives, 86_400 * 0.01 * 0.99, 0.07);
  assert.equal(answer(), "Every few minutes");
});

test("the timeline marks exactly the silences in which φ passes the threshold, and ends with the crash", () => {
  for (const link of Object.keys(figure.controls.link.options)) {
    for (const threshold of [1, 12]) {
      const { silences } = run({ link, threshold });
      for (const { suspected, levels } of silences) assert.equal(suspected, levels.some(([, level]) => level > threshold));
      assert.ok(silences.at(-1).suspected && silences.at(-1).deadline < 15);
    }
  }
});

test("heartbeats leave once per second, end the silences, and are lost only on the lossy link", () => {
  for (const link of Object.keys(figure.controls.link.options)) {
    const { heartbeats, silences } = run({ link });
    heartbeats.slice(1).forEach(({ sent }, previous) => near(sent - heartbeats[previous].sent, 1, 1e-9));
    const delivered = heartbeats.filter(({ arrival }) => arrival < Infinity);
    assert.deepEqual(delivered.map(({ arrival }) => arrival), silences.slice(1).map(({ start }) => start));
    assert.equal(delivered.length < heartbeats.length, link === "lossy");
    near(Math.min(...delivered.map(({ sent, arrival }) => arrival - sent)), LATENCY, 0.25);
  }
});

test("at every moment, the node is suspected exactly if φ is above the threshold", () => {
  const report = preset("Bursty link");
  for (let time = 0; time <= 15; time += 0.05) assert.equal(stateAt(report, time).suspected, stateAt(report, time).level > 8);
  assert.deepEqual([0, 15].map((time) => stateAt(report, time).crashed), [false, true]);
});

test("the lesson quotes the model", () => {
  const [steady, jittery] = [preset("Steady link"), preset("Jittery link")];
  quoted(`after ${steady.detection.toFixed(1)} s on the steady link and after ${jittery.detection.toFixed(1)} s on the jittery one`);
  assert.equal(steady.falsePositives + jittery.falsePositives, 0);
  quoted(`would take ${Math.round(8 * Math.LN10)} s to reach φ = 8`);
  quoted(`causes ${preset("Bursty link").falsePositives} false positives per day`);
  quoted(`leaves ${preset("Lossy link, with a minimum").falsePositives} false positives per day`);
});
