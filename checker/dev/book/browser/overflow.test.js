// @ts-check
// Opens every page on a phone, with all its folds, and looks for anything that is cut off.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { opened, site, tab } from "./site.js";

const { BOOK = "" } = process.env;
const PHONE = { width: 390 };
const NO_PAGES = ["index.html", "toc.html", "404.html", "print.html"];
const PAGES = readdirSync(BOOK, { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(".html") && !NO_PAGES.includes(path));

/** The parts of the page that reach beyond the screen, or hide some of their width without saying so. */
async function cutOff() {
  // A run in a fold is loaded once that fold is open, and has folds of its own.
  const closedFolds = () => document.querySelectorAll("main details:not([open])");
  const isLoading = () => [...document.querySelectorAll(".fl-deferred")].some((placeholder) => placeholder.checkVisibility());
  while (closedFolds().length > 0 || isLoading()) {
    for (const fold of closedFolds()) fold.setAttribute("open", "");
    await new Promise(requestAnimationFrame);
  }
  await document.fonts.ready;
  for (let frame = 0; frame < 4; frame++) await new Promise(requestAnimationFrame);

  const hidesPart = (/** @type {Element} */ block) => block.scrollWidth > block.clientWidth + 1 && getComputedStyle(block).overflowX !== "visible";
  const saysSo = (/** @type {Element} */ block) =>
    getComputedStyle(block, "::before").content.includes("Scroll") && ["auto", "scroll"].includes(getComputedStyle(block).overflowX);
  const blocks = [...document.querySelectorAll("main :is(pre, pre > code, .table-wrapper, .fl-scroll, .quiz-lines, figure, .plain-run .fl-stage)")];
  const found = blocks.filter((block) => hidesPart(block) && !saysSo(block)).map((block) => `${block.className}: ${block.textContent?.trim().slice(0, 60)}`);

  const main = document.querySelector("main");
  if (main && main.getBoundingClientRect().left + main.scrollWidth > innerWidth) found.push("the whole page");
  return found;
}

// The limit only keeps a failure from hanging.
test("at 390 pixels, every table and report fits, or says that it scrolls", { timeout: 900_000 }, async (context) => {
  const { page, close } = await tab(PHONE);
  context.after(close);

  const found = [];
  for (const path of PAGES) {
    await page.goto(`${site}/${path}`, { timeout: 300_000 });
    found.push(...(await page.evaluate(cutOff)).map((part) => `${path}: ${part}`));
  }
  assert.ok(PAGES.length > 100);
  assert.deepEqual(found, []);
});

test("the first report and the first table need no scrolling at all", async (context) => {
  for (const [path, selector] of [
    ["getting-started.html", "pre > code:has-text('AskAgain')"],
    ["why-distribute/ask-again.html", ".table-wrapper"],
  ]) {
    const { page, close } = await opened(path, PHONE);
    context.after(close);
    await page.evaluate(cutOff);
    const hidden = await page.locator(selector).first().evaluate((block) => block.scrollWidth - block.clientWidth);
    assert.equal(hidden, 0, path);
  }
});
