import assert from "node:assert/strict";
import { test } from "node:test";
import { Random } from "../../../book/src/figures/base/random.mjs";
import { MAX_EDITS, apply, edits, transform } from "../../../book/src/figures/operational-transforms/model.mjs";
import { load } from "./book.mjs";

const { figure, run, preset, quoted, answer } = await load("operational-transforms");

test("any two concurrent operations give the same text in either order", () => {
  const operations = (insert) => [...[0, 1, 2].map((at) => ({ at })), ...[0, 1, 2, 3].map((at) => ({ at, insert }))];
  const after = (first, second, winsTie) => apply(apply([..."abc"], first), transform(second, first, winsTie));
  for (const ann of operations("X")) for (const ben of operations("Y")) assert.deepEqual(after(ann, ben, false), after(ben, ann, true));
});

test("random sessions converge on exactly the undeleted letters, in the order that the editors showed them", () => {
  const random = new Random(1);
  for (let round = 0; round < 300; round++) {
    const action = (letter) => (random.below(3) ? "ab"[random.below(2)] + random.below(5) + (random.below(3) ? `i${letter}` : "d") : "");
    const script = [..."efghijklmnopqrstuvwxyz"].map((letter) => action(letter) || "AB"[random.below(2)]).join("");
    const { steps, texts: [ann, ben] } = run({ script, hold: false });
    assert.equal(ann, ben, script);
    const expected = new Set("abc");
    for (const { operation, before } of steps.filter(({ sent }) => !sent)) {
      if (operation.insert) expected.add(operation.insert);
      else expected.delete(before[operation.at]);
      const shown = apply(before, operation);
      assert.deepEqual(shown.filter((letter) => ann.includes(letter)), [...ann].filter((letter) => shown.includes(letter)), script);
    }
    assert.deepEqual([...ann].sort(), [...expected].sort(), script);
  }
});

test("typing, pasting and replacing become operations at the caret", () => {
  assert.deepEqual([1, 2].map((caret) => edits(0, "abc", "aabc", caret)), ["a0ia", "a1ia"]);
  assert.equal(edits(1, "😀aa", "😀a", 2), "b1d");
  for (const text of ["", "cab", "a😀 c", "b0dAB&="]) {
    assert.deepEqual(run({ script: edits(0, "abc", text, text.length), hold: false }).texts, [text, text]);
  }
});

test("impossible actions are skipped, and the limit is explained", () => {
  assert.equal(run({ script: "Aa9iXb3d?a0i\na0dBB" }).script, "a0dB");
  const result = run({ script: "a0iX".repeat(9999) });
  assert.equal(result.steps.length, MAX_EDITS);
  assert.match(figure.describe(result), /limit of 150 edits/);
});

test("the lesson quotes the model", () => {
  const { steps, texts } = run();
  quoted(`his ${steps[2].operation.at} is now ${steps[2].applied.at}: ${texts[0]} `);
  const [raw, tied] = [preset("No transformation").texts, preset("A tie").texts];
  quoted(`Ann with \`${raw[0]}\` and Ben with \`${raw[1]}\``);
  quoted(`Ann gets \`${tied[0]}\` and Ben gets \`${tied[1]}\``);
  assert.deepEqual(run({ script: figure.presets["A tie"].script }).texts, ["aXYbc", "aXYbc"]);
  assert.equal(answer(), "Both see a");
});
