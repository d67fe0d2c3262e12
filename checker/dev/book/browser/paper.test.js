// Reads the book on a phone and on paper, and answers one of its quizzes. `run-book` builds the book first.
import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync, statSync } from "node:fs";
import { createServer } from "node:http";
import { extname, join, normalize } from "node:path";
import { after, before, test } from "node:test";
import { chromium } from "playwright-core";

const { CHROMIUM, BOOK } = process.env;
const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };
const SMALLEST = 9; // pixels: the size of the smallest letters on a phone
const read = (path) => readFileSync(join(BOOK, path), "utf8");
const PAGES = readdirSync(BOOK, { recursive: true }).filter((path) => path.endsWith(".html") && !["index.html", "print.html"].includes(path));
const FIGURE = /<figure[^]*?<\/figure>/g;
// A page with the runs that it loads on demand.
const complete = (path) =>
  read(path).replace(/<p[^>]* data-script="([^"]+)">.*?<\/p>/g, (_, script) => JSON.parse(read(script).match(/".*"/)[0]));
// A figure with its whole run in place of its excerpt.
const whole = (figure) => figure.replace(/<div class="fl-view">[^]*<noscript[^]*?<\/summary>([^]*)<\/details>\s*<\/noscript>/, "$1");

// Pages that the tests have made, by their addresses.
const made = new Map();
let browser, server, site;
before(async () => {
  server = createServer((request, response) => {
    const { pathname } = new URL(request.url, "http://book"), file = join(BOOK, normalize(pathname));
    if (!made.has(pathname) && !(existsSync(file) && statSync(file).isFile())) return response.writeHead(404).end();
    response.writeHead(200, { "content-type": TYPES[extname(file)] ?? "application/octet-stream" }).end(made.get(pathname) ?? readFileSync(file));
  });
  await new Promise((listening) => server.listen(0, "127.0.0.1", listening));
  site = `http://127.0.0.1:${server.address().port}`;
  browser = await chromium.launch({ executablePath: CHROMIUM, args: ["--no-sandbox", "--disable-gpu", "--no-first-run", "--disable-background-networking", "--font-render-hinting=none"] });
});
after(async () => {
  await browser.close();
  server.closeAllConnections();
  server.close();
});

async function opened(path, width, media = "screen") {
  const page = await browser.newPage({ reducedMotion: "reduce", viewport: { width, height: 900 } });
  const errors = [];
  page.on("pageerror", (error) => errors.push(String(error)));
  await page.emulateMedia({ media });
  // The limits only keep a failure from hanging.
  page.setDefaultTimeout(300_000);
  await page.goto(`${site}/${path}`);
  await page.evaluate(async () => {
    await document.fonts.ready;
    await new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)));
  });
  return { page, errors };
}

// What keeps the figures of a page from being read: parts off the screen, and letters that are tiny or cover each other.
function flaws(smallest) {
  const found = [];
  for (const svg of document.querySelectorAll("main figure svg")) {
    const name = svg.closest("figure").id || svg.querySelector("title")?.textContent, frame = svg.getBoundingClientRect();
    const holder = svg.closest(".fl-stage, figure");
    // Eight nodes cannot be legible side by side on a phone, so their whole run scrolls. Its excerpt must fit.
    const lanes = [...holder.querySelectorAll(".fl-head text")].filter((label) => /^n\d+$/.test(label.textContent));
    const mayScroll = lanes.length >= 8 && !svg.closest("figure").textContent.includes("Excerpt:");
    const shown = mayScroll ? holder.getBoundingClientRect() : frame;
    if (shown.left < 0 || shown.right > innerWidth || (!mayScroll && holder.scrollWidth > holder.clientWidth)) found.push(`${name}: does not fit`);
    const texts = [...svg.querySelectorAll("text")].map((text) => [text, text.getBoundingClientRect()]).filter(([, box]) => box.width > 0);
    for (const [index, [text, a]] of texts.entries()) {
      const say = (flaw) => found.push(`${name}: "${text.textContent}" ${flaw}`);
      const { c, d } = text.getScreenCTM(), size = parseFloat(getComputedStyle(text).fontSize) * Math.hypot(c, d);
      if (size < smallest) say(`has ${size.toFixed(1)} pixels`);
      if (a.left < frame.left - 1 || a.right > frame.right + 1) say("is cut off");
      // Lines are a little higher than letters.
      for (const [other, b] of texts.slice(index + 1))
        if (a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 4 && b.top < a.bottom - 4) say(`covers "${other.textContent}"`);
    }
  }
  return found;
}

test("at 400 pixels, every drawing and every kind of recorded run is whole and legible", async () => {
  const all = PAGES.flatMap((path) => complete(path).match(FIGURE) ?? []).flatMap((figure) => [...new Set([figure, whole(figure)])]).map((figure) => figure.replace(/<noscript[^]*<\/noscript>/, "")).sort((a, b) => b.length - a.length);
  const head = (figure) => figure.match(/<svg class="fl-head"[^]*?<\/svg>/)?.[0];
  // Every excerpt, and of the other runs with the same columns, the shortest. They stand in a question, where they have the least room.
  const runs = [...new Map(all.filter(head).map((run) => [run.includes("Excerpt:") ? run : head(run), run])).values()], drawings = all.filter((figure) => !head(figure));
  assert.ok(runs.length > 20 && drawings.length > 50);
  // One page with all figures is much faster than all pages.
  const figures = [...drawings, ...runs.map((run) => `<div class="quiz-question">${run}</div>`)];
  made.set("/figures.html", read("glossary.html").replace(/<main>[^]*<\/main>/, () => `<main>${figures.join("")}</main>`));
  const { page, errors } = await opened("figures.html", 400);
  assert.deepEqual(await page.evaluate(flaws, SMALLEST), []);
  assert.deepEqual(errors, []);
  await page.close();
});

test("a recorded run follows the width of the screen", async () => {
  const { page } = await opened("consistency/models.html", 400);
  await page.locator("details:has(figure.fl, .quiz)").evaluateAll((all) => all.forEach((fold) => (fold.open = true)));
  const tight = page.locator("main > figure .fl-body.fl-tight");
  assert.ok((await tight.count()) > 0);
  assert.deepEqual(await page.evaluate(flaws, SMALLEST), []);
  await page.setViewportSize({ width: 1280, height: 900 });
  await tight.first().waitFor({ state: "detached" });
  assert.equal(await page.locator("main > figure .fl-body [transform]").count(), 0);
  await page.close();
});

test("at 400 pixels, a board shows all its nodes and buttons", async () => {
  const { page } = await opened("partitions/gossip-membership.html", 400);
  await page.getByRole("button", { name: "Be the network" }).first().click();
  await page.locator(".play-node").first().waitFor();
  const edges = await page.locator(".play :is(.play-node, button, select)").evaluateAll((all) => all.map((part) => part.getBoundingClientRect().toJSON()));
  assert.ok(edges.length > 10);
  assert.deepEqual(edges.filter(({ left, right }) => left < 0 || right > 400), []);
  await page.close();
});

test("arrow keys leave neither a quiz nor a recorded run, and turn the page elsewhere", async () => {
  const [path] = PAGES.filter((path) => /id="quiz-[a-z-]+"/.test(read(path)) && read(path).includes("fl-stage")).sort((a, b) => read(a).length - read(b).length);
  const { page } = await opened(path, 1280);
  // mdBook listens to the document, and turning a page takes time.
  await page.evaluate(() => document.addEventListener("keydown", () => (sessionStorage.escaped = true)));
  await page.locator("details:has(figure.fl, .quiz)").evaluateAll((all) => all.forEach((fold) => (fold.open = true)));
  for (const part of [".quiz-check", ".quiz-status", ".quiz legend", ".quiz-answer summary", "figure.fl figcaption", ".fl-bar button", ".fl-list summary"]) {
    await page.locator(`${part} >> visible=true`).first().click();
    for (const key of ["ArrowRight", "ArrowLeft"]) await page.keyboard.press(key);
    assert.equal(await page.evaluate(() => sessionStorage.escaped), undefined, part);
  }
  await page.locator("main > p").first().click({ position: { x: 1, y: 1 } });
  await page.keyboard.press("ArrowRight");
  await page.waitForURL((url) => !url.pathname.endsWith(path));
  await page.close();
});

test("the printed book has contents and answers, and no controls", async () => {
  // The text and the figures of the pages only take time here.
  const kept = /<h1[^]*?<\/h1>|<div style="break-before[^>]*><\/div>|<details class="hunt">[^]*?<\/section>\s*<\/details>|<section class="quiz"[^]*?<\/section>/g;
  const source = read("print.html").replace(/(?<=<main>)[^]*(?=<\/main>)/, (main) => main.replace(FIGURE, "").match(kept).join(""));
  // An instructor's page, without a title, with a long run and a quiz.
  const question = `<div class="quiz-question" id="quiz-ours"><details class="quiz-answer"><summary>Answer</summary><p>Our answer</p></details></div>`;
  const longest = complete("print.html").replace(/<div class="play-place"[^]*?<\/figure>/g, "").match(FIGURE).sort((a, b) => b.length - a.length)[0];
  const added = `<div style="break-before: page"></div>${longest}${whole(longest)}<section class="quiz">${question}</section></main>`;
  made.set("/print.html", source.replace("</main>", () => added));
  const { page, errors } = await opened("print.html", 700, "print");
  const entries = await page.locator(".paper-contents a").evaluateAll((all) =>
    all.map((link) => [link.textContent, document.getElementById(link.hash.slice(1)).querySelector("h1")?.textContent]),
  );
  const listed = [...read("toc.html").matchAll(/<a href=/g)].length;
  const leftOut = await page.locator(".sidebar a[data-group]").allTextContents();
  assert.ok(leftOut.includes("Grading a class") && leftOut.includes("Try to break Raft"));
  assert.equal(entries.length, listed - leftOut.length + 2);
  assert.deepEqual((await page.locator("main h1").allTextContents()).filter((title) => leftOut.includes(title)), []);
  assert.deepEqual(entries.find(([entry]) => /\. Quorums/.test(entry))?.map((text) => /^\d+\.\d+\. Quorums/.test(text)), [true, true]);
  assert.deepEqual(entries.at(-1), ["Answers to the quizzes", "Answers to the quizzes"]);

  const asked = await page.locator(".quiz-question").evaluateAll((all) => all.map(({ id }) => `#${id}`));
  const answered = await page.locator("#paper-answers .paper-answer").evaluateAll((all) => all.map((answer) => [answer.firstChild.hash, answer.querySelector("p").checkVisibility()]));
  assert.equal(asked.length, source.match(/class="quiz-question" id="quiz-(?!hunt_)/g).length + 1);
  assert.deepEqual(answered, asked.map((id) => [id, true]));
  assert.match(await page.locator(".paper-answer").last().innerText(), /Our answer/);
  assert.equal(await page.locator(".quiz :is(.quiz-answer, .quiz-whys)").count(), 0, "no answer is next to its question");
  const excerpt = page.locator("figure.fl").nth(-2);
  assert.ok(await excerpt.locator(".fl-narration li").first().isVisible());
  assert.match(await excerpt.innerText(), /Excerpt: \d+ of \d+ events/);
  const run = page.locator("figure.fl").last();
  assert.equal(await run.locator(".paper-sheet > .fl-head").count(), 2);
  assert.match(await run.innerText(), /\d+ events are not printed/);
  const controls = await page.locator("main :is(button, select, input[type=range], details:not([open]))").evaluateAll((all) => all.filter((part) => part.checkVisibility()).length);
  assert.equal(controls, 0);
  assert.deepEqual(errors, []);
  await page.close();
});
