// @ts-check
/// <reference types="node" />
// Serves the built book in $BOOK, and opens its pages in Chromium.
import { createReadStream, existsSync, statSync } from "node:fs";
import { createServer } from "node:http";
import { extname, join, normalize } from "node:path";
import { after, before } from "node:test";
import { chromium } from "playwright-core";

const { CHROMIUM, BOOK = "" } = process.env;
/** @type {Record<string, string>} */
const TYPES = { ".html": "text/html", ".htm": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml", ".png": "image/png", ".woff2": "font/woff2" };

/** @type {import("playwright-core").Browser} */
export let browser;
export let site = "";
/** @type {import("node:http").Server} */
let server;
before(async () => {
  server = createServer((request, response) => {
    const path = join(BOOK, normalize(decodeURIComponent(new URL(request.url ?? "", "http://book").pathname)));
    if (!existsSync(path) || statSync(path).isDirectory()) return response.writeHead(404).end();
    response.writeHead(200, { "content-type": TYPES[extname(path)] ?? "application/octet-stream", "cache-control": "max-age=3600" });
    createReadStream(path).pipe(response);
  });
  await new Promise((listening) => server.listen(0, "127.0.0.1", () => listening(null)));
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  site = `http://127.0.0.1:${port}`;
  browser = await chromium.launch({ executablePath: CHROMIUM, args: ["--no-sandbox", "--disable-gpu", "--no-first-run", "--disable-background-networking"] });
});
after(async () => {
  await browser.close();
  server.closeAllConnections();
  server.close();
});

export async function tab({ theme = "light", width = 1280, ...options }) {
  const context = await browser.newContext({ reducedMotion: "reduce", viewport: { width, height: 900 }, ...options });
  await context.addInitScript((theme) => localStorage.setItem("mdbook-theme", theme), theme);
  const page = await context.newPage();
  /** @type {string[]} */
  const complaints = [];
  page.on("console", (message) => complaints.push(message.text()));
  page.on("pageerror", (error) => complaints.push(String(error)));
  page.on("request", (request) => request.url().startsWith(site) || /^(data|blob):/.test(request.url()) || complaints.push(request.url()));
  page.on("response", (response) => response.ok() || complaints.push(`${response.status()} ${response.url()}`));
  /** @param {string} path */
  const visit = async (path) => {
    complaints.length = 0;
    // The printed page is the whole book. The limit only keeps a failure from hanging.
    await page.goto(`${site}/${path}`, { timeout: 300_000 });
    await page.getByText("Starting the nodes…").first().waitFor({ state: "detached", timeout: 300_000 });
  };
  return { page, complaints, visit, close: () => context.close() };
}

/** @param {string} path */
export async function opened(path, options = {}) {
  const own = await tab(options);
  await own.visit(path);
  return own;
}

/**
 * What `read` finds in each of these pages. They are only parsed, which is much faster than showing them.
 * @template T
 * @param {string[]} paths
 * @param {(tree: Document, argument: any) => T} read
 * @param {unknown} [argument]
 * @returns {Promise<Map<string, T>>}
 */
export async function parsed(paths, read, argument) {
  const page = await browser.newPage();
  await page.goto(`${site}/toc.html`);
  const found = new Map();
  for (const path of paths) {
    /** @param {string} url */
    const parse = async (url) => new DOMParser().parseFromString(await (await fetch(url)).text(), "text/html");
    const tree = await page.evaluateHandle(parse, `${site}/${path}`);
    found.set(path, await tree.evaluate(read, argument));
  }
  await page.close();
  return found;
}
