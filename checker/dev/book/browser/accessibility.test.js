// @ts-check
// Runs axe-core on pages that, together, have every kind of element of the book.
import assert from "node:assert/strict";
import { test } from "node:test";
import axe from "axe-core";
import { click } from "./board.js";
import { opened } from "./site.js";

/** @typedef {import("playwright-core").Page} Page */

/** @param {Page} page @param {string} selector */
const unfold = (page, selector) => page.locator(selector).evaluateAll((all) => all.forEach((fold) => fold.setAttribute("open", "")));

/** Answers one question wrongly, and the next one correctly. @param {Page} page */
async function answer(page) {
  for (const [index, right] of ["no", "yes"].entries()) {
    const question = page.locator(".quiz-question:has(input[type=radio])").nth(index);
    await question.locator(`input[data-right=${right}]`).first().check();
    await question.locator(".quiz-check").click();
  }
}

/** @type {{path: string, shows: string, width?: number, prepare?: (page: Page) => Promise<unknown>}[]} */
const CASES = [
  { path: "welcome.html", shows: ".play-packet", prepare: (page) => click(page.locator(".play"), /Send Write/, /Deliver/) },
  { path: "gallery.html", shows: ".gallery img" },
  { path: "try-retry-storm.html", shows: ".fig-main", width: 400 },
  { path: "map.html", shows: ".map" },
  { path: "consistency/clocks.html", shows: "figure > svg" },
  { path: "why-distribute/fallacies.html", shows: ".fl-acts", prepare: (page) => page.locator(".fl-stage:visible").first().press("ArrowRight") },
  { path: "challenges/retry-storm.html", shows: ".fl-chart" },
  { path: "replication/primary-backup.html", shows: ".quiz-answer[open]", prepare: (page) => unfold(page, "details.hunt").then(() => answer(page)) },
  { path: "cap/theorem.html", shows: "table", prepare: (page) => page.getByRole("button", { name: "Show the whole run" }).first().click(), width: 400 },
  { path: "instructors-guide.html", shows: ".hljs-attr", width: 400 },
  { path: "node-reference.html", shows: "dt" },
  { path: "replication/index.html?search=quorum", shows: ".teaser" },
];

for (const theme of ["light", "navy"])
  for (const { path, shows, width, prepare } of CASES)
    test(`${path}, ${theme}`, async (context) => {
      const { page, close } = await opened(path, { theme, width });
      context.after(close);
      await unfold(page, "details.spoiler, details.debrief, details.aside, blockquote details, .exercise details");
      await prepare?.(page);
      await page.locator(`${shows}:visible`).first().waitFor();
      await page.evaluate(axe.source);
      /** @type {axe.Result[]} */
      const violations = await page.evaluate(`axe.run({ resultTypes: ["violations"], preload: false }).then((found) => found.violations)`);
      const serious = violations.filter(({ id, impact }) => impact === "serious" || impact === "critical" || id === "heading-order");
      const problems = serious.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html.slice(0, 120)} ${node.failureSummary}`));
      assert.ok(problems.length === 0, problems.join("\n"));
    });

test("the keyboard toggles the sidebar, and scrolls wide code without turning the page", async () => {
  const { page, close } = await opened("your-own-scenario.html", { width: 500 });
  await page.locator("pre > code[tabindex]").first().press("ArrowRight");
  await page.waitForFunction(() => document.activeElement?.scrollLeft);
  const toggle = page.getByRole("button", { name: "Toggle Table of Contents" });
  for (const [key, expanded] of [["Enter", "true"], ["Space", "false"]]) {
    await toggle.press(key);
    assert.equal(await toggle.getAttribute("aria-expanded"), expanded);
  }
  assert.match(page.url(), /your-own-scenario/);
  await close();
});
