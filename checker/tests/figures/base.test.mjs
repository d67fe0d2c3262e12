// The shared base, and what must hold for every figure.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Random, mean, percentiles } from "../../../book/src/figures/base/random.mjs";
import { decode, encode, range } from "../../../book/src/figures/base/settings.mjs";
import { NAMES, load, near } from "./book.mjs";

test("samples have the moments and percentiles of their distributions", () => {
  const random = new Random(1);
  const sample = (draw) => Array.from({ length: 50_000 }, draw);
  near(mean(sample(() => random.below(10))), 4.5, 0.01);
  near(percentiles(sample(() => random.exponential(2)), [99])[0], 2 * Math.log(100), 0.03);
  near(percentiles(sample(() => random.normal(1, 2)), [97.5])[0], 1 + 2 * 1.96, 0.02);
  assert.deepEqual(percentiles(range(1, 200).reverse(), [0, 50, 99, 100]), [1, 100, 198, 200]);
});

test("an address can only choose what the controls offer", () => {
  const figure = { defaults: { n: 3, on: true, kind: "a" }, controls: { n: { values: [1, 3, 5] }, on: {}, kind: { options: { a: "A", b: "B" } } } };
  assert.deepEqual(decode(figure, "n=1e9&on=false&kind=b"), { n: 5, on: false, kind: "b" });
  assert.deepEqual(decode(figure, "n=&on=maybe&kind=constructor&toString=1"), figure.defaults);
});

test("a step runs the full figure's model, and an address can change only its one control", async () => {
  const [step, full] = [await load("retry-storm-timeouts"), await load("retry-storm")];
  const settings = decode(step.figure, "timeout=2000&attempts=5");
  assert.deepEqual(step.run(settings).samples, full.run({ timeout: 2000, attempts: 1 }).samples);
});

for (const name of NAMES) {
  const { figure } = await load(name);
  const describe = (changes) => {
    const wanted = { ...figure.defaults, ...changes };
    const settings = figure.constrain?.(wanted) ?? wanted;
    const result = figure.run(settings);
    const timing = figure.timing?.(result, settings);
    if (timing) assert.ok(timing.seconds > 0 && timing.still >= 0 && timing.still <= timing.duration, JSON.stringify(settings));
    return figure.describe(result, settings);
  };

  test(`${name}: the presets and the question repeat, and survive in an address`, () => {
    for (const changes of [...Object.values(figure.presets ?? {}), figure.question?.settings]) {
      const settings = { ...figure.defaults, ...changes };
      assert.deepEqual(decode(figure, encode(figure, settings)), settings);
      assert.deepEqual(figure.run(settings), figure.run(settings));
    }
  });

  test(`${name}: extreme settings and damaged addresses have a result`, () => {
    const random = new Random(7);
    const pick = (list) => list[random.below(list.length)];
    const extreme = (setting) => {
      const control = figure.controls[setting];
      if (control?.values) return pick([control.values[0], control.values.at(-1)]);
      if (control) return pick(control.options ? Object.keys(control.options) : [true, false]);
      const valid = pick(Object.values(figure.presets ?? {}))?.[setting] ?? figure.defaults[setting];
      return [...`${valid} `].map((letter) => (random.below(5) ? letter : pick(["", "9", "-", "<", valid]))).join("");
    };
    for (let round = 0; round < 30; round++) {
      const settings = Object.fromEntries(Object.keys(figure.defaults).map((setting) => [setting, extreme(setting)]));
      assert.doesNotMatch(describe(settings), /^$|NaN|undefined|Infinity/, JSON.stringify(settings));
    }
  });
}
