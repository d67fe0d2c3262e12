import assert from "node:assert/strict";
import { test } from "node:test";
import { opened } from "./site.js";

for (const hasTouch of [false, true]) {
  test(`clocks: building the question's run by ${hasTouch ? "touch" : "keyboard"}`, async (context) => {
    const { page, complaints, close } = await opened("consistency/clocks.html", { hasTouch, width: hasTouch ? 400 : 1280 });
    context.after(close);
    const root = page.locator("#figure-clocks");
    const button = (name) => root.getByRole("button", { name });
    const press = async (...names) => {
      for (const name of names) await (hasTouch ? button(name).tap() : button(name).press("Enter"));
    };
    await press("Start your own", "Add an event at p0", "Send from b to p1", "Add an event at p1", "Add an event at p2");
    await press("Event d at", "Send from d to p2", "Event e at");
    const slider = root.getByRole("slider", { name: "p0 clock" });
    await (hasTouch ? slider.tap({ position: { x: (await slider.boundingBox()).width - 2, y: 14 } }) : slider.press("End"));
    assert.equal(await root.locator(".fig-result").textContent(), "Past of e: none. Future: f. Concurrent: a, b, c, d.");
    const cells = await button("Event d at").locator("..").locator("text").allTextContents();
    assert.deepEqual(cells.slice(-8), ["130", "< e", "4", "> e", "(160, 2)", "> e", "2 2 0", "neither"]);

    await press(...Array(6).fill("Add an event at p1"));
    assert.ok(await button("Add an event at p1").isDisabled());
    await press("Remove last");
    assert.match(await root.locator(".fig-result").textContent(), /^Past of k/);
    assert.deepEqual(complaints, []);
  });
}
