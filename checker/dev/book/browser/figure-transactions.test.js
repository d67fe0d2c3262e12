// @ts-check
import assert from "node:assert/strict";
import { test } from "node:test";
import { opened } from "./site.js";

for (const hasTouch of [false, true]) {
  test(`transactions: reordering the steps saves the like, by ${hasTouch ? "touch" : "keyboard"}`, async (context) => {
    const { page, complaints, close } = await opened("consistency/isolation.html", { hasTouch, width: hasTouch ? 390 : 1280 });
    context.after(close);
    const root = page.locator("#figure-transactions");

    /** @param {string} name @param {RegExp} expected */
    async function press(name, expected) {
      const button = root.getByRole("button", { name });
      await (hasTouch ? button.tap() : button.press("Enter"));
      assert.match(await root.locator(".fig-result").innerText(), expected);
    }

    await press("Move Ann's commit earlier", /leave 7 likes/);
    await press("Move Ben's read earlier", /leave 6 likes/);
    await press("Ben, Ben, Ben, Ann, Ann, Ann", /leave 7 likes/);
    assert.deepEqual(complaints, []);
  });
}
