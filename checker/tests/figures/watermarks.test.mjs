// @ts-check
import assert from "node:assert/strict";
import { test } from "node:test";
import { WINDOW, countInWindows, stream } from "../../../book/src/figures/watermarks/model.mjs";
import { load } from "./book.mjs";

const { preset, quoted, answer } = await load("watermarks");
const streams = Array.from({ length: 24 }, (_, seed) => stream({ delay: seed % 6, offline: seed >= 12 }, seed));

test("a window counts exactly the clicks that arrive before any click from a full lag past its end", () => {
  for (const clicks of streams) {
    for (const lag of [0, 1, 5, 20]) {
      for (const { end, counted, closed } of countInWindows(clicks, lag).windows) {
        const closer = clicks.findIndex(({ happened }) => happened >= end + lag);
        const inTime = clicks.slice(0, closer).filter(({ happened }) => end - WINDOW <= happened && happened < end);
        assert.deepEqual([counted, closed], [inTime.length, clicks[closer].arrived]);
      }
    }
  }
});

test("a lag as long as the longest delay gives the counts of a batch job", () => {
  for (const clicks of streams) {
    const longest = Math.max(...clicks.map(({ happened, arrived }) => arrived - happened));
    for (const { counted } of countInWindows(clicks, longest).windows) assert.equal(counted, WINDOW);
  }
});

test("the lesson quotes the model", () => {
  quoted(`miss ${preset("No lag").dropped} of the 40 clicks`);
  assert.equal(preset("A long lag").dropped, 0);
  quoted(`about ${Math.round(preset("A long lag").wait)} seconds after`);
  assert.equal(answer(), "Some of its clicks are dropped");
});
