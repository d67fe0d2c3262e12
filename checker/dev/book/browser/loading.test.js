// @ts-check
// What a page loads with it, and what it loads only on demand.
import assert from "node:assert/strict";
import { readFileSync, statSync } from "node:fs";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { opened, site, tab } from "./site.js";

const { BOOK = "" } = process.env;
const EXERCISE = "consistency/consistent-backup.html";

test("the printed book has at most 9 MB", () => {
  const { size } = statSync(`${BOOK}/print.html`);
  assert.ok(size <= 9_000_000, `${size} bytes`);
});

for (const path of ["coordination/zab.html", "replication/quorums.html", EXERCISE])
  test(`${path} loads no runs, modules or search index until they are used`, async () => {
    const { page, visit, complaints, close } = await tab({});
    /** @type {string[]} */
    const requests = [];
    page.on("request", (request) => request.url().startsWith(site) && requests.push(request.url()));
    await visit(path);
    await page.evaluate(() => document.fonts.ready);
    assert.deepEqual(requests.filter((url) => /\/runs\/|\.wasmz|search-?index/.test(url)), []);
    assert.deepEqual(complaints, []);
    await close();
  });

test("a book that was opened as a file loads whole runs, hunts and figures", async () => {
  const { page, close } = await tab({});
  await page.goto(pathToFileURL(`${BOOK}/${EXERCISE}`).href);
  await page.getByText("Markers on a network that reorders").click();
  await page.getByRole("button", { name: "Show the whole run" }).click();
  await page.getByText("All 15 events.").waitFor();

  assert.equal(await page.locator(".hunt .fl-body").count(), 0);
  await page.locator(".hunt > summary").click();
  await page.locator(".hunt .fl-live .fl-body").first().waitFor();

  await page.goto(pathToFileURL(`${BOOK}/replication/quorums.html`).href);
  await page.locator(".fig-drawing svg").first().waitFor();
  await close();
});

test("on a phone, a run opens without keys or an empty box, and a failed download can be repeated", async () => {
  const { page, close } = await opened(EXERCISE, { width: 390, hasTouch: true });
  await page.getByText("Markers on a network that reorders").click();
  assert.match(await page.locator(".fl-now:visible").innerText(), /Press Play/);
  assert.equal(await page.locator(":is(.fl-keys, .fl-message-box):visible").count(), 0);

  await page.route("**/runs/*", (route) => route.abort(), { times: 1 });
  await page.getByRole("button", { name: "Show the whole run" }).click();
  await page.getByRole("button", { name: "did not load" }).click();
  await page.getByText("All 15 events.").waitFor();
  await close();
});

test("an exception in one script does not stop the later ones", async () => {
  const { page, visit, complaints, close } = await tab({});
  await page.addInitScript(() => {
    URL.createObjectURL = () => { throw new Error("no figures"); };
  });
  await visit("replication/quorums.html");
  assert.deepEqual(complaints, ["Error: no figures"]);
  assert.ok((await page.locator(".quiz-check").count()) > 0);
  await close();
});

test("what is typed while the search loads is kept", async () => {
  const { page, complaints, close } = await opened("cap/index.html");
  await page.route("**/search-index.js", async (route) => {
    await page.keyboard.type("Merk");
    await route.continue();
  });
  await page.keyboard.press("/");
  await page.locator("#mdbook-searchresults a").first().waitFor();
  await page.keyboard.type("le");
  assert.equal(await page.locator("#mdbook-searchbar").inputValue(), "Merkle");
  assert.deepEqual(complaints, []);
  await close();
});

test("a link or a search result opens an aside, and a result opens no spoiler", async () => {
  const { page, visit, close } = await tab({});
  const folds = `<details class="aside" id="linked">a</details><details class="aside" id="found">walrus</details><details>walrus</details>`;
  const body = readFileSync(`${BOOK}/closing.html`, "utf8").replace("<main>", `<main>${folds}`);
  await page.route("**/closing.html*", (route) => route.fulfill({ body, contentType: "text/html" }));
  for (const [ending, id] of [["#linked", "linked"], ["?highlight=walrus", "found"]]) {
    await visit(`closing.html${ending}`);
    await page.locator(`#${id}[open]`).waitFor();
    assert.equal(await page.locator("main details[open]").count(), 1);
  }
  await close();
});

test("the menu switches the theme with its colors for code, and the next page remembers the sidebar", async () => {
  const { page, complaints, close } = await opened(EXERCISE);
  await page.locator("#mdbook-theme-toggle").click();
  await page.getByRole("menuitem", { name: "Navy" }).click();
  await page.locator("html.navy #mdbook-tomorrow-night-css:not([disabled])").waitFor({ state: "attached" });

  await page.locator("#mdbook-sidebar-toggle[aria-expanded=true]").click();
  await page.getByRole("link", { name: "Next chapter" }).click();
  await page.waitForURL((url) => !url.pathname.endsWith(EXERCISE));
  assert.ok(await page.locator("#mdbook-sidebar").isHidden());
  assert.deepEqual(complaints, []);
  await close();
});
