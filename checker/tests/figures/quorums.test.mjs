import assert from "node:assert/strict";
import { test } from "node:test";
import { percent } from "../../../book/src/figures/base/elements.mjs";
import { range } from "../../../book/src/figures/base/settings.mjs";
import { load } from "./book.mjs";

const { figure, run, preset, quoted, answer } = await load("quorums");
const choose = (n, k) => (k > n ? 0 : k === 0 ? 1 : (choose(n - 1, k - 1) * n) / k);
const SIZES = range(1, 7).flatMap((n) => range(1, n).flatMap((w) => range(1, n).map((r) => ({ n, w, r }))));

test("without faults, C(N − W, R) of C(N, R) reads are stale, and the smallest overlap is W + R − N", () => {
  for (const { n, w, r } of SIZES) {
    const { stale, reads } = run({ n, w, r });
    assert.deepEqual([stale, reads.length], [choose(n - w, r), choose(n, r)]);
    assert.equal(Math.min(...reads.map(({ overlap }) => overlap.length)), Math.max(0, w + r - n));
  }
});

test("if W + R > N, no crashes or partition cause a stale read", () => {
  for (const sizes of SIZES.filter(({ n, w, r }) => n <= 5 && w + r > n)) {
    for (const crashed of range(0, 2 ** sizes.n - 1)) {
      const down = range(0, 4).filter((node) => (crashed >> node) & 1).join("");
      for (const partition of range(0, sizes.n - 1)) assert.equal(run({ ...sizes, down, partition }).stale, 0);
    }
  }
});

test("majorities survive two crashes, and a failed write can still be read", () => {
  const { completed, reads } = preset("Majorities, two down");
  assert.deepEqual([completed, reads.map(({ quorum }) => quorum)], [true, [[0, 2, 4]]]);
  const failed = preset("Write to all, one down");
  assert.deepEqual([failed.completed, failed.reads.map(({ version }) => version)], [false, [2, 2, 2, 2]]);
  assert.equal(run({ w: 3, partition: 3 }).completed, false);
});

test("settings shrink with the cluster", () => {
  const settings = figure.constrain({ n: 3, w: 7, r: 4, partition: 6, down: "x6220", read: "15" });
  assert.deepEqual(settings, { n: 3, w: 3, r: 3, partition: 2, down: "02", read: "1" });
});

test("the lesson quotes the model", () => {
  const staleShare = ({ stale, reads }) => percent(stale / reads.length);
  quoted(`${run().stale} of the ${run().reads.length} possible reads miss`);
  quoted(`${staleShare(preset("Small quorums, partitioned"))} of the reads are stale`);
  const { readable, reads } = preset("Majorities, partitioned");
  quoted(`only ${readable.length} nodes, so its read ${reads.length ? "succeeds" : "fails"}`);
  assert.ok(figure.question.text.includes(`stale ${staleShare(run())} of the time`));
  assert.equal(answer(), "Never");
});
