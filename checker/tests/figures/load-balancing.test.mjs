import assert from "node:assert/strict";
import { test } from "node:test";
import { Random, mean } from "../../../book/src/figures/base/random.mjs";
import { PICK, WINDOW, presentAt, simulate } from "../../../book/src/figures/load-balancing/model.mjs";
import { load, near } from "./book.mjs";

const { figure, run, preset, quoted, answer } = await load("load-balancing");
const longRun = (changes) => simulate({ ...figure.defaults, ...changes }, 400_000);

test("random picks make each server an M/M/1 queue", () => {
  for (const utilization of [0.5, 0.8]) {
    const { average, p99, queues } = longRun({ utilization });
    near(average, 10 / (1 - utilization), 0.04);
    near(p99, (10 * Math.log(100)) / (1 - utilization), 0.06);
    near(mean(queues.flat()), utilization / (1 - utilization), 0.3);
  }
});

test("round robin makes each server a G/M/1 queue with Erlang arrivals", () => {
  let busyOnArrival = 0;
  for (let round = 0; round < 200; round++) busyOnArrival = (8 / (9 - busyOnArrival)) ** 10;
  near(longRun({ policy: "round-robin" }).average, 10 / (1 - busyOnArrival), 0.03);
});

test("two choices picks a server in proportion to the busier ones, and least outstanding shares ties", () => {
  const shares = (policy, counts) => {
    const [random, picked] = [new Random(1), counts.map(() => 0)];
    for (let request = 0; request < 100_000; request++) picked[PICK[policy](counts, random)] += 1 / 100_000;
    return picked;
  };
  shares("two-choices", [9, 8, 7, 6, 5, 4, 3, 2, 1, 0]).forEach((share, busier) => near(share, busier / 45, 0.06));
  const counts = [2, 2, 1, 3, 1, 2, 5, 2, 2, 1];
  shares("least", counts).forEach((share, server) => near(share, counts[server] === 1 ? 1 / 3 : 0, 0.02));
});

test("a run is reported as overloaded exactly if its latency grows with its length", () => {
  for (const policy of Object.keys(PICK)) {
    for (const utilization of [0.45, 0.6, 0.9]) {
      const { average, overloaded } = simulate({ policy, utilization, slow: true, refresh: 0 });
      assert.equal(overloaded, longRun({ policy, utilization, slow: true }).average > 3 * average, `${policy} at ${utilization}`);
    }
  }
});

test("with random picks, a request waits needlessly if its server is busy and not all others are", () => {
  for (const servers of [1, 2, 4, 10]) near(longRun({ servers }).avoidableWaits, 0.8 * (1 - 0.8 ** (servers - 1)), 0.04);
  assert.equal(run({ policy: "least" }).chosen.avoidableWaits, 0);
});

test("the recorded requests match the queue lengths, and are served in order without a gap", () => {
  for (const label of Object.keys(figure.presets)) {
    const { visits, queues } = preset(label).chosen;
    visits.forEach((all, server) => {
      queues[server].forEach((length, sample) => assert.equal(presentAt(all, sample * WINDOW.step).length, length));
      all.slice(1).forEach(({ arrival, start }, previous) => assert.equal(start, Math.max(arrival, all[previous].finish)));
    });
  }
});

test("the lesson quotes the model", () => {
  const [random, roundRobin, least, two] = run().runs.map(({ average }) => Math.round(average));
  quoted(`At ${figure.defaults.utilization * 100}% utilization, random picks average ${random} ms`);
  quoted(`more evenly and averages ${roundRobin} ms`);
  quoted(`two choices averages ${two} ms, and least outstanding ${least} ms`);
  assert.ok(preset("A slow server").chosen.overloaded);
  assert.equal(answer(), "Last");
});
