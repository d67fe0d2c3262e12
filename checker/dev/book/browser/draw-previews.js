// @ts-check
// Draws the preview images and the favicon's PNG from the built book, and writes them into `book/`.
// It needs `pngquant`. A pattern selects some of the images:
// BOOK=$PWD/target/book/html checker/dev/book/browser/test --test-name-pattern=try-paxos draw-previews.js
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path/posix";
import { test } from "node:test";
import { browser, opened } from "./site.js";

const BOOK = new URL("../../../../book/", import.meta.url);
const LOGO = readFileSync(new URL("theme/favicon.svg", BOOK), "utf8");
const WITHOUT_FRAMES = `
  #mdbook-menu-bar, .play-hint { opacity: 0 }
  .play, .play-drawing { border-color: transparent !important; background: none !important }`;

/**
 * @typedef {object} Preview
 * @property {string} page its path, without an extension
 * @property {string} part selects what to show
 * @property {number} width of the window; a narrow one gives larger letters
 * @property {string} [settings] the query of the page's address
 * @property {string} [name] of the image, if not that of the page
 * @property {string} [folder] of the image, if not that of the page
 * @property {Crop} [crop] what to keep of the part
 */

/** @typedef {{ y: number, height: number, width?: number }} Crop in pixels, from the top left */

/** @param {string} page @param {string} settings @returns {Preview} */
const board = (page, settings) => ({ page, settings, part: ".play-drawing", width: 740 });
/** @param {string} page @param {string} id @returns {Preview} */
const figure = (page, id) => ({ page, part: `#figure-${id} .fig-drawing`, width: 620 });
/**
 * A small card has room for one shape, which is cut from the figure's layout for phones.
 * @param {string} page @param {string} id @param {Crop} crop @returns {Preview}
 */
const detail = (page, id, crop) => ({ ...figure(page, id), width: 400, crop });
/** @param {string} page @returns {Preview} */
const chapter = (page) => ({ page, name: "index", part: "main figure > svg", width: 620 });

/** A log with two terms, a crashed node, and messages in flight. */
const BUSY_RAFT = "moves=ask n3 Put(x, 3);wait 20;crash n3 now;fire n0 Election;exchange n0 n1 n2 n4;ask n0 Put(x, 4);exchange n0 n1 n2;ask n0 Put(x, 6)";

/** @type {Preview[]} */
const PREVIEWS = [
  { ...board("try-raft", BUSY_RAFT), name: "index" },
  board("try-figure-8", "stage=d"),
  board("try-paxos", "stage=c"),
  { ...board("welcome", "show=play-welcome-answers-from-its-own-copy&moves=ask n0 Write(1);next;next;next;next;next"), name: "you-are-the-network", width: 480 },
  figure("try-retry-storm", "retry-storm"),
  { page: "welcome", part: "#finished-database > svg", width: 620, folder: "database", name: "index" },

  detail("why-distribute/one-machine", "availability", { y: 170, width: 320, height: 174 }),
  detail("why-distribute/using-many-machines", "load-balancing", { y: 25, height: 272 }),
  detail("replication/quorums", "quorums", { y: 48, height: 250 }),
  { ...detail("replication/quorums", "merkle-repair", { y: 48, height: 202 }), name: "merkle-repair" },
  detail("partitions/failure-detectors", "phi-accrual", { y: 26, height: 118 }),
  detail("partitions/sharding", "hash-ring", { y: 48, height: 290 }),
  detail("consistency/clocks", "clocks", { y: 30, width: 238, height: 164 }),
  detail("consistency/conflicts", "operational-transforms", { y: 156, height: 110 }),
  detail("consistency/isolation", "transactions", { y: 50, height: 300 }),
  detail("consistency/snapshots", "snapshot-cuts", { y: 92, height: 288 }),
  detail("coordination/zab", "zab", { y: 46, width: 186, height: 110 }),
  detail("challenges/operating", "tracing", { y: 72, height: 240 }),
  detail("challenges/timeouts-and-retries", "tail-latency", { y: 26, height: 200 }),
  detail("design/rate-limiter", "rate-limiting", { y: 28, width: 220, height: 136 }),

  chapter("why-distribute/distributed-systems"),
  ...["replication", "partitions", "cap", "consistency", "coordination", "challenges"].map((id) => chapter(`${id}/index`)),
];

/** The gallery crops this to the 900 pixels on the right. @param {Buffer} drawing */
const card = (drawing) => `
  <div style="display: flex; height: 630px; background: var(--bg); color: white">
    <div style="box-sizing: border-box; width: 300px; padding: 150px 32px; background: #262c45">
      <div style="width: 88px">${LOGO}</div>
      <div style="margin: 14px 0; font-size: 50px; font-weight: bold">Faultline</div>
      <div style="font-size: 27px">Learn distributed systems by breaking them.</div>
    </div>
    <img style="width: 840px; margin: 30px; object-fit: contain" src="data:image/png;base64,${drawing.toString("base64")}">
  </div>`;

/** A small palette keeps the repository small. @param {string} path @param {Buffer} png */
function save(path, png) {
  const file = new URL(path, BOOK);
  mkdirSync(new URL(".", file), { recursive: true });
  writeFileSync(file, execFileSync("pngquant", ["--nofs", "--strip", "48", "-"], { input: png }));
}

/** @param {import("playwright-core").Locator} drawing @param {Crop} [crop] */
async function screenshot(drawing, crop) {
  if (!crop) return drawing.screenshot({ style: WITHOUT_FRAMES });

  await drawing.scrollIntoViewIfNeeded();
  const { x, y, width } = await drawing.evaluate((element) => element.getBoundingClientRect().toJSON());
  const clip = { x, y: y + crop.y, width: crop.width ?? width, height: crop.height };
  return drawing.page().screenshot({ clip, style: WITHOUT_FRAMES });
}

for (const { page: path, part, width, settings = "", name, folder, crop } of PREVIEWS) {
  const file = join(folder ?? dirname(path), "previews", `${name ?? basename(path)}.png`);
  test(file, async (context) => {
    const { page, close } = await opened(`${path}.html?${settings}`, { theme: "navy", width, deviceScaleFactor: crop ? 3 : 2 });
    context.after(close);
    const drawing = page.locator(part).first();
    await drawing.evaluate((element) => element.closest("details")?.setAttribute("open", ""));
    const png = await screenshot(drawing, crop);

    // The page stays, for its fonts and colors.
    await page.evaluate((html) => (document.body.innerHTML = html), card(png));
    await page.setViewportSize({ width: 1200, height: 630 });
    await page.evaluate(() => document.images[0].decode());
    save(`src/${file}`, await page.screenshot({ scale: "css" }));
  });
}

test("favicon.png", async () => {
  const page = await browser.newPage({ viewport: { width: 96, height: 96 } });
  await page.setContent(`<body style="margin: 0">${LOGO}`);
  save("theme/favicon.png", await page.screenshot({ omitBackground: true }));
});
