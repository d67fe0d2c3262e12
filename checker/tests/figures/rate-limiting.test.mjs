import assert from "node:assert/strict";
import { test } from "node:test";
import { range } from "../../../book/src/figures/base/settings.mjs";
import { load } from "./book.mjs";

const { run, preset, answer } = await load("rate-limiting");
const BURSTS = [0, 700, 1500].flatMap((start) => [5, 30, 40].flatMap((rate) => [1, 3, 10].map((size) => ({ start, rate, size, length: 1500 }))));

test("a limiter rejects a request exactly when admitting it would break its bound over some period", () => {
  for (const burst of BURSTS) {
    const result = run(burst);
    const bounds = {
      fixed: (from, to) => (Math.floor(from / 1000) === Math.floor(to / 1000) ? 10 : Infinity),
      sliding: (from, to) => (to - from < 1000 ? 10 : Infinity),
      bucket: (from, to) => burst.size + (to - from) / 100,
    };
    for (const [limiter, bound] of Object.entries(bounds)) {
      const { admitted } = result[limiter];
      for (const now of result.arrivals) {
        const times = [...admitted.filter((time) => time < now), now];
        const fits = times.every((from, index) => times.length - index <= bound(from, now));
        assert.equal(admitted.includes(now), fits, `${limiter} at ${now} in ${JSON.stringify(burst)}`);
      }
    }
  }
});

test("only the fixed window depends on when a burst starts", () => {
  for (const start of range(0, 1000, 100)) {
    const { fixed, sliding, bucket } = run({ start });
    const afterReset = start / 25;
    assert.deepEqual([fixed.peak, sliding.peak, bucket.peak], [Math.min(10, 40 - afterReset) + Math.min(10, afterReset), 10, 3 + 9]);
  }
});

test("a client at the limit is never rejected, and a large bucket nearly doubles the rate", () => {
  const { arrivals, ...limiters } = preset("At the limit");
  for (const { admitted } of Object.values(limiters)) assert.deepEqual(admitted, arrivals);
  assert.equal(answer(), "About 20");
});
