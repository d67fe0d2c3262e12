// @ts-check
import assert from "node:assert/strict";
import { test } from "node:test";
import { opened } from "./site.js";

/** @param {import("node:test").TestContext} context @param {boolean} hasTouch */
async function start(context, hasTouch) {
  const { page, complaints, close } = await opened("consistency/snapshots.html", { hasTouch, width: hasTouch ? 390 : 1280 });
  context.after(close);
  const root = page.locator("#figure-snapshot-cuts");
  await root.locator(".fig-drawing").scrollIntoViewIfNeeded();

  /** @param {string} branch */
  async function handle(branch) {
    const box = (await root.locator(`[data-branch=${branch}] circle`).boundingBox()) ?? assert.fail(`${branch} has no handle`);
    return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  }
  /** @param {string} settings */
  async function reaches(settings) {
    await root.and(page.locator(`[data-settings="${settings}"]`)).waitFor();
    assert.deepEqual(complaints, []);
  }
  return { page, root, reaches, a: await handle("a"), b: await handle("b"), c: await handle("c") };
}

test("snapshot-cuts: the cut follows the mouse, stops at the edge, and stays after the release", async (context) => {
  const { page, root, reaches, a, b } = await start(context, false);
  await page.mouse.move(b.x, b.y);
  await page.mouse.down();
  await page.mouse.move(a.x, b.y, { steps: 3 });
  await reaches("b=9");
  assert.match(await root.locator(".fig-result").innerText(), /is consistent.*\$5 in flight/);

  await page.mouse.move(1270, a.y);
  await page.mouse.up();
  await page.mouse.move(b.x, b.y);
  await reaches("b=12");
});

test("snapshot-cuts: a finger drags or taps the cut, and can still scroll the page", async (context) => {
  const { page, reaches, a, b, c } = await start(context, true);
  const devtools = await page.context().newCDPSession(page);
  /** @param {typeof a} from @param {typeof a} to */
  async function swipe(from, to) {
    for (const share of [0, 0.25, 0.5, 0.75, 1]) {
      const point = { x: from.x + share * (to.x - from.x), y: from.y + share * (to.y - from.y) };
      await devtools.send("Input.dispatchTouchEvent", { type: share ? "touchMove" : "touchStart", touchPoints: [point] });
    }
    await devtools.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
  }

  await page.touchscreen.tap(b.x, c.y);
  await swipe(b, { x: a.x, y: b.y });
  await reaches("b=9&c=4");

  const before = await page.evaluate(() => scrollY);
  await swipe(b, { x: b.x, y: a.y });
  await page.waitForFunction((before) => scrollY > before, before);
  await reaches("b=9&c=4");
});
