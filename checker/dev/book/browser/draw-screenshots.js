// @ts-check
// Takes the README's screenshots of watch mode and of the built book. See docs/testing.md.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { browser, opened } from "./site.js";

const ROOT = fileURLToPath(new URL("../../../..", import.meta.url));
const TARGET = resolve(ROOT, process.env.CARGO_TARGET_DIR ?? "target");
const EXERCISE = "why-distribute/request-reply";
const BUG = "carries-out-every-copy";
/** In milliseconds. It only keeps a failure from hanging. */
const DEADLINE = 600_000;

/** They lead to a log with two terms, a crashed node, and messages in flight. */
const RAFT_MOVES = [
  "ask n3 Put(x, 3)",
  "wait 20",
  "crash n3 now",
  "fire n0 Election",
  "exchange n0 n1 n2 n4",
  "ask n0 Put(x, 4)",
  "exchange n0 n1 n2",
  "ask n0 Put(x, 6)",
];

const BACKGROUND = "#161923";
const TERMINAL = `
  width: 80ch; margin: 0; padding: 18px; color: #dfe2ee;
  font: 15px/20px 'DejaVu Sans Mono', monospace`;

/**
 * The CSS for each ANSI style that the screen uses.
 * @type {Record<string, string>}
 */
const STYLES = {
  1: "font-weight: bold",
  2: "opacity: 0.65",
  7: `background: currentcolor; -webkit-text-fill-color: ${BACKGROUND}`,
  31: "color: #ff7b72",
  32: "color: #7ee787",
  33: "color: #f2cc60",
  34: "color: #79c0ff",
  35: "color: #d2a8ff",
  36: "color: #76e3ea",
  39: "color: inherit",
  49: "", // The default background.
};

/** A small palette keeps the repository small. @param {string} name @param {Buffer} png */
function save(name, png) {
  const small = execFileSync("pngquant", ["--nofs", "--strip", "48", "-"], { input: png });
  fs.writeFileSync(join(ROOT, "docs/img", name), small);
}

/** @param {string} file @param {string | RegExp} old @param {string} replacement */
function replaceIn(file, old, replacement) {
  fs.writeFileSync(file, fs.readFileSync(file, "utf8").replace(old, replacement));
}

/**
 * Writes a course in which the reader has made the mistake. It links to the project's packages, so
 * that cargo does not compile the simulator again.
 * @param {string} folder
 */
function writeCourse(folder) {
  for (const name of ["book", "checker", "solutions"]) {
    fs.symlinkSync(join(ROOT, name), join(folder, name));
  }
  for (const name of ["Cargo.lock", "Cargo.toml", "course.toml", "exercises", "releases.toml"]) {
    fs.cpSync(join(ROOT, name), join(folder, name), { recursive: true });
  }

  const exercise = join(folder, "exercises", EXERCISE);
  const solution = join(ROOT, "solutions", EXERCISE);
  fs.copyFileSync(join(solution, "src/lib.rs"), join(exercise, "src/lib.rs"));
  execFileSync("git", ["apply", join(solution, `wrong/${BUG}.patch`)], { cwd: exercise });
  replaceIn(join(exercise, "src/lib.rs"), /#\[path.*\n/, "");

  // With its own version, the copy never overwrites a build of the real exercise.
  replaceIn(join(exercise, "Cargo.toml"), /^version\.workspace.*/m, 'version = "0.0.0"');
}

/** Returns watch mode's screen at 80×24, with and without its styles. @param {string} folder */
async function watchScreen(folder) {
  const env = { ...process.env, CARGO_TARGET_DIR: TARGET, LC_ALL: "C.UTF-8" };
  const ownServer = ["-u", "-f", "/dev/null", "-S", join(folder, "tmux-socket")];
  /** @param {string[]} words */
  const tmux = (...words) =>
    execFileSync("tmux", [...ownServer, ...words], { cwd: folder, env, encoding: "utf8" });

  /** @param {RegExp} wanted */
  async function waitFor(wanted) {
    for (const start = Date.now(); ; await setTimeout(200)) {
      const screen = tmux("capture-pane", "-p");
      if (wanted.test(screen)) return screen;
      assert.ok(Date.now() - start < DEADLINE, `waited for ${wanted}:\n${screen}`);
    }
  }

  const checker = join(TARGET, "debug/checker");
  assert.ok(fs.existsSync(checker), "build the checker first, with `cargo build -p checker`");
  tmux("new-session", "-d", "-x", "80", "-y", "24", checker, "--color=always", EXERCISE);
  try {
    // The line of code appears last, after the analysis of the failure.
    const plain = await waitFor(/^lib\.rs:\d+[^]*: \d+\/\d+ points.*q quit/m);
    return { plain, styled: tmux("capture-pane", "-p", "-e").trimEnd() };
  } finally {
    tmux("kill-server");
  }
}

/** @param {string} screen text with ANSI styles */
function asHtml(screen) {
  const escaped = screen.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
  const [unstyled, ...pieces] = escaped.split("\x1b[");

  let html = unstyled;
  let style = "";
  for (const piece of pieces) {
    const end = piece.indexOf("m");
    for (const code of piece.slice(0, end).split(";")) {
      assert.ok(code === "0" || code in STYLES, `add the ANSI style ${code} to STYLES`);
      style = code === "0" ? "" : `${style}${STYLES[code]};`;
    }
    html += `<span style="${style}">${piece.slice(end + 1)}</span>`;
  }
  return `<body style="background: ${BACKGROUND}"><pre style="${TERMINAL}">${html}</pre>`;
}

test("failure.png", async (context) => {
  const folder = fs.mkdtempSync(join(tmpdir(), "faultline-"));
  context.after(() => fs.rmSync(folder, { recursive: true, maxRetries: 5 }));
  writeCourse(folder);
  const { plain, styled } = await watchScreen(folder);

  const page = await browser.newPage({ deviceScaleFactor: 2 });
  await page.setContent(asHtml(styled));
  save("failure.png", await page.locator("pre").screenshot());

  // With this text, `edition.test.js` notices when the picture is out of date.
  fs.writeFileSync(new URL("screens/readme.txt", import.meta.url), plain);
});

test("board.png", async () => {
  const address = `try-raft.html?moves=${RAFT_MOVES.join(";")}`;
  const { page } = await opened(address, { theme: "navy", width: 800, deviceScaleFactor: 2 });
  save("board.png", await page.locator(".play").first().screenshot());
});
