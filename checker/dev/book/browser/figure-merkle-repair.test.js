// @ts-check
import assert from "node:assert/strict";
import { test } from "node:test";
import { opened } from "./site.js";

for (const hasTouch of [false, true]) {
  test(`merkle-repair: changing keys changes the search, by ${hasTouch ? "touch" : "keyboard"}`, async (context) => {
    const { page, complaints, close } = await opened("replication/quorums.html", { hasTouch, width: hasTouch ? 390 : 1280 });
    context.after(close);
    const root = page.locator("#figure-merkle-repair");

    /** @param {string} name @param {RegExp} expected */
    async function press(name, expected) {
      const button = root.getByRole("button", { name });
      await (hasTouch ? button.tap() : button.press("Enter"));
      assert.match(await root.locator(".fig-result").innerText(), expected);
    }

    await press("Change key b", /After 15 comparisons.*: b, k\./);
    await press("Change key k", /After 9 comparisons.*: b\./);
    await press("Change key b", /The roots match/);
    assert.deepEqual(complaints, []);
  });
}
