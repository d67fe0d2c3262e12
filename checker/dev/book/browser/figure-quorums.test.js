import assert from "node:assert/strict";
import { test } from "node:test";
import { opened } from "./site.js";

const INPUTS = [
  ["keyboard", {}, (button) => button.press("Space")],
  ["touch", { width: 400, hasTouch: true }, (button) => button.tap()],
];

for (const [input, options, activate] of INPUTS) {
  test(`quorums: by ${input}, two crashes end the stale reads, and four make reads fail`, async (context) => {
    const { page, complaints, close } = await opened("replication/quorums.html", options);
    context.after(close);
    const drawing = page.locator("#figure-quorums .fig-drawing");
    for (const [name, expected] of [
      ["Read n1, n4: v2", /30% of reads are stale.*Read returns v2/],
      ["Crash n0", /17% of reads are stale.*Read returns stale v1/],
      ["Crash n3", /guaranteed0% of reads are stale.*Read returns v2/],
      ["Crash n4", /Write of v2 completes.*Read returns v2/],
      ["Crash n1", /Write times out: 1 of 2 replies.*Read fails: 1 of 2 replies/],
      ["Restart n1", /Write of v2 completes/],
    ]) {
      await activate(drawing.getByRole("button", { name }));
      assert.match(await drawing.textContent(), expected);
      assert.ok((await drawing.locator(":focus").getAttribute("aria-label")).includes(name.split(" ")[1]), "the focus stays");
    }
    assert.equal(await page.locator("#figure-quorums").getAttribute("data-settings"), "down=034");
    assert.deepEqual(complaints, []);
  });
}
