// @ts-check
import assert from "node:assert/strict";
import { test } from "node:test";
import { opened } from "./site.js";

/** @param {import("node:test").TestContext} context @param {boolean} hasTouch */
async function start(context, hasTouch) {
  const options = { hasTouch, width: hasTouch ? 390 : 1280 };
  const { page, complaints, close } = await opened("replication/quorums.html", options);
  context.after(close);
  const root = page.locator("#figure-linearizability");
  await root.locator(".fig-drawing").scrollIntoViewIfNeeded();

  /** @param {string} call */
  async function point(call) {
    const box = await root.locator(`[data-key=${call}] circle`).boundingBox();
    assert.ok(box, `${call} has no point`);
    return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  }

  /** @param {string} settings */
  async function reaches(settings) {
    await root.and(page.locator(`[data-settings="${settings}"]`)).waitFor();
    assert.deepEqual(complaints, []);
  }
  return { page, root, reaches, write: await point("write"), a: await point("a") };
}

test("linearizability: a point follows the mouse and the keys within its bar", async (context) => {
  const { page, root, reaches, a } = await start(context, false);
  await page.mouse.move(a.x, a.y);
  await page.mouse.down();
  await page.mouse.move(1200, a.y, { steps: 3 });
  await page.mouse.up();
  await page.mouse.move(a.x, a.y);
  await reaches("a=9");

  // The second key works only if the focus survives the redraw.
  await root.getByRole("slider", { name: "A client writes 2" }).press("Home");
  await page.keyboard.press("ArrowRight");
  await reaches("write=2&a=9");
  assert.match(await root.locator(".fig-result").innerText(), /is linearizable/);
});

test("linearizability: a finger drags a point", async (context) => {
  const { page, reaches, write, a } = await start(context, true);
  const devtools = await page.context().newCDPSession(page);
  for (const share of [0, 0.25, 0.5, 0.75, 1]) {
    await devtools.send("Input.dispatchTouchEvent", {
      type: share ? "touchMove" : "touchStart",
      touchPoints: [{ x: write.x + share * (a.x - write.x), y: write.y }],
    });
  }
  await reaches("write=6");
});
