import assert from "node:assert/strict";
import { test } from "node:test";
import { range } from "../../../book/src/figures/base/settings.mjs";
import { KEYS } from "../../../book/src/figures/merkle-repair/model.mjs";
import { load } from "./book.mjs";

const { run, preset, answer } = await load("merkle-repair");

test("the search finds exactly the changed keys, with two comparisons for each of their ancestors", () => {
  for (const bits of range(0, 0xffff, 51)) {
    const changed = KEYS.filter((_, index) => bits & (1 << index));
    const paths = changed.map((key) => KEYS.indexOf(key).toString(2).padStart(4, "0"));
    const ancestors = new Set(paths.flatMap((path) => range(0, 3).map((depth) => path.slice(0, depth))));
    const { found, compared } = run({ changed: changed.join("") });
    assert.deepEqual([found, compared.length], [changed, 1 + 2 * ancestors.size]);
  }
});

test("one key costs two comparisons per level below the root", () => {
  for (const changed of KEYS) assert.deepEqual(range(1, 5).map((rounds) => run({ changed, rounds }).compared.length), [1, 3, 5, 7, 9]);
});

test("the question quotes the model", () => {
  assert.equal(preset("Four scattered keys").compared.length, 23);
  assert.equal(answer(), "11 comparisons");
});
