import assert from "node:assert/strict";
import { test } from "node:test";
import { YEAR, unavailability } from "../../../book/src/figures/availability/model.mjs";
import { percent } from "../../../book/src/figures/base/elements.mjs";
import { load, near } from "./book.mjs";

const { preset, quoted, answer } = await load("availability");

test("independent failures agree with a count of all states of six machines", () => {
  let down = 0;
  for (let up = 0; up < 64; up++) {
    const working = up.toString(2).replaceAll("0", "").length;
    if ([0b11, 0b1100, 0b110000].some((service) => !(up & service))) down += 0.9 ** working * 0.1 ** (6 - working);
  }
  near(unavailability({ uptime: 0.9, replicas: 2, services: 3, correlation: 0 }), down, 1e-9);
});

test("correlation leaves one machine as it is, and is the floor for many", () => {
  for (const correlation of [0.01, 0.5, 1]) {
    near(unavailability({ uptime: 0.9, replicas: 1, services: 1, correlation }), 0.1, 1e-9);
    near(unavailability({ uptime: 0.9, replicas: 50, services: 1, correlation }), 0.1 * correlation, 1e-9);
  }
});

test("the lesson quotes the model", () => {
  quoted(`down for ${(preset("One machine").downtime / 86_400).toFixed(2)} days per year`);
  const { downtime } = preset("Two replicas");
  quoted(`${percent(1 - downtime / YEAR, 4)} availability, or ${Math.round(downtime / 60)} minutes of downtime`);
  quoted(`or about ${percent(1 - preset("Ten services").downtime / YEAR)}`);
  assert.equal(answer(), "Several hours");
});
