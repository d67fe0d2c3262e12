// The boards of the book: their drawings, menus, keys, stages and demos, and positions in the address.
import assert from "node:assert/strict";
import { test } from "node:test";
import axe from "axe-core";
import { click, press, unfold, verdict } from "./board.js";
import { unsigned } from "./scrolling.js";
import { opened } from "./site.js";

const { SCREENSHOTS } = process.env;
const FIGURE_8 = ["coordination/replicated-log", "counts-entries-from-old-terms"];
const PAXOS = ["coordination/paxos-and-zab", "breaks-its-promise"];
const SNAPSHOT = ["coordination/raft-snapshot", "cuts-the-log-last"];
const REGISTER = ["welcome", "answers-from-its-own-copy"];
const RAFT = ["try-raft", "raft-log"];
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };
const ELECTION = ["you-are-the-network", "vote-only-in-memory"];
const REPLACEMENT = ["challenges/replacing-machines", "votes-while-rebuilding"];

// With `settings`, the board covers the window.
async function open(context, [path, design], { settings, ...options } = {}) {
  const id = `play-${path.replace("/", "-")}-${design}`;
  const { page, complaints, close } = await opened(`${path}.html${settings ? `?${new URLSearchParams({ show: id, ...settings })}` : ""}`, options);
  context.after(() => close().then(() => assert.deepEqual(complaints, [])));
  const place = page.locator(`#${id}`);
  const board = place.locator(".play");
  const shoot = (name) => SCREENSHOTS && place.screenshot({ path: `${SCREENSHOTS}/board-${name}.png`, style: "#mdbook-menu-bar { opacity: 0 }" });
  const accept = () => board.getByRole("button", { name: "Be the network" }).click().then(() => verdict(board));
  if (settings) await verdict(board);
  return { page, place, board, shoot, accept };
}

// The table, with a star after whatever is committed or chosen.
const table = (board) =>
  board.locator(".play-grid tr + tr").evaluateAll((rows) => {
    const text = (cell) => cell.textContent + (cell.matches(".play-is-solid") ? "*" : "");
    return rows.map((row) => [...row.querySelectorAll(".play-cell")].map(text).join(" ")).join(" | ");
  });
const server = (board, node) => board.locator(".play-server").nth(node).getAttribute("aria-label");
const texts = (board, name) => board.locator(`.play-${name}:visible`).allInnerTexts();

const heightToTransport = (board) =>
  board.evaluate((root) => Math.round(root.querySelector(".play-transport").getBoundingClientRect().bottom - root.getBoundingClientRect().top));

// Keeps the board's timers from firing. The returned function fires the one that is set, and says whether there was one.
async function holdTimers(board) {
  await board.evaluate(() => {
    const { setTimeout: set, clearTimeout: clear } = window;
    window.setTimeout = (work, delay) => (/tick\(\)/.test(work) ? ((window.held = work), -1) : set(work, delay));
    window.clearTimeout = (id) => (id === -1 ? (window.held = undefined) : clear(id));
  });
  return () =>
    board.evaluate(async () => {
      const work = window.held;
      window.held = undefined;
      await work?.();
      return Boolean(work);
    });
}

async function assertLegible(page) {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(`axe.run(".play-place", { preload: false })`);
  assert.deepEqual(violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`)), []);
  const parts = page.locator("html, .play, .play-transport, .play-menu, .play-timeline li");
  assert.deepEqual(await parts.evaluateAll((all) => all.filter((it) => it.scrollWidth > it.clientWidth + 1).map((it) => it.className)), []);
  assert.deepEqual(await page.evaluate(unsigned), []);
}

test("Figure 8: only the leader with the bug commits the entry that is overwritten", async (context) => {
  const { page, board, shoot, accept } = await open(context, FIGURE_8);
  await accept();
  const stage = (name) => click(board, `(${name})`).then(() => table(board));
  assert.equal(await stage("a"), "1* 2 | 1* 2 | 1* | 1* | 1*");
  assert.equal(await stage("b"), "1 2 | 1* 2 | 1* | 1* | 1* 3");
  assert.equal(await stage("c"), "1* 2* | 1* 2* | 1* 2* | 1* | 1 3");
  assert.match(await server(board, 0), /^n0: leader, term 4, Heartbeat timer in/);
  await shoot("figure-8-c");
  assert.deepEqual(await texts(board, "outcome"), []);
  assert.equal(await stage("d"), "1 2 | 1* 3* | 1* 3* | 1* 3 | 1* 3*");
  assert.deepEqual(await texts(board, "alarm"), ["Entry 2 from term 2 was committed, and then overwritten."]);
  await shoot("figure-8-d");
  assert.match((await texts(board, "outcome"))[0], /revision 2 was “x = 4”.*is “x = 6”[^]*This is the bug/);
  await assertLegible(page);

  await click(board, /Try the correct design/);
  assert.equal(await table(board), "1 2 | 1* 3 | 1* 3 | 1* 3 | 1 3");
  assert.deepEqual([await verdict(board), await texts(board, "alarm")], ["holds", []]);
  assert.equal(await stage("c"), "1 2 | 1* 2 | 1* 2 | 1* | 1 3");
  assert.equal(await stage("e"), "1 2 4 | 1* 2* 4* | 1* 2* 4* | 1* | 1 3");
  assert.match(await server(board, 4), /^n4: candidate, term 5, votes from n3 and n4,/);
  assert.equal(await verdict(board), "holds");
  await click(board, /Start over/);
  assert.equal(await table(board), Array(5).fill("1*").join(" | "));
});

test("Figure 8 on a phone: a stage can be paused, continued and taken over", async (context) => {
  const { page, board, shoot, accept } = await open(context, FIGURE_8, { ...PHONE, theme: "navy", reducedMotion: "no-preference" });
  await accept();
  const tick = await holdTimers(board);
  await click(board, "(c)", "(b)", /^Pause/);
  assert.equal(await tick(), false);
  assert.match((await texts(board, "narration"))[0], /^\(b\)/);
  await click(board, /^Step/, /^Play/);
  const heights = new Set();
  while (await tick()) heights.add(await heightToTransport(board));
  assert.ok(heights.size === 1 && [...heights][0] <= 540, [...heights].join());
  assert.deepEqual(await texts(board, "keys"), []);

  await click(board, /Fire Heartbeat at n4/);
  for (const name of [/from n4 to n2/, /^Deliver/]) await board.getByRole("button", { name }).tap();
  await verdict(board);
  assert.equal(await table(board), "1 2 | 1* 2 | 1* 3 | 1* | 1* 3");
  await board.locator(".play-ghost").last().waitFor({ state: "detached" });
  await click(board, /^n4:/);
  await shoot("figure-8-phone");
  await assertLegible(page);
});

test("Paxos: a late Accept chooses a second value, unless the acceptor keeps its promise", async (context) => {
  const { page, board, shoot, accept } = await open(context, PAXOS);
  await accept();
  const phase = (name, node) => [new RegExp(`Deliver ${name} .* ${node} to n2`), new RegExp(`Deliver .* n2 to ${node}`)];
  const first = [/Propose 10/, ...phase("Prepare", "n0"), /Propose 20 to n1/, ...phase("Prepare", "n1"), ...phase("Accept", "n1")];
  await click(board, /^n1:/);
  assert.deepEqual(await texts(board, "menu .play-main"), ["Propose 20"]);
  await click(board, /Close/, ...first);
  await shoot("paxos");
  assert.equal(await table(board), "10 | 20* | P 20*");
  assert.match(await server(board, 0), /^n0: phase 2, ballot 1.0: 10, promise 1.0, replies from n0,/);
  await click(board, ...phase("Accept", "n0"));
  assert.deepEqual(await texts(board, "alarm"), ["Both 10 and 20 are chosen."]);
  await assertLegible(page);
  await click(board, /Try the correct design/, ...first, ...phase("Accept", "n0"), /Fire Retry at n0/, ...phase("Prepare", "n0"), ...phase("Accept", "n0"));
  assert.equal(await table(board), "10 20* | 20* | P 20* 20*");
  assert.deepEqual([await verdict(board), await texts(board, "note")], ["holds", ["20 was chosen in ballot 1.1."]]);
});

test("a write vanishes with a machine, unless its replacement waits with its vote", async (context) => {
  const { page, board, shoot, accept } = await open(context, REPLACEMENT);
  await accept();
  const nodes = () => board.locator(".play-node").evaluateAll((all) => all.map(({ ariaLabel }) => ariaLabel));

  await click(board, "(a)", "(b)");
  assert.match((await nodes()).join(" | "), /n0: accepted\[x\] 2.* \| n1: rebuilding, accepted\[x\] none \| n2: accepted\[x\] 1/);
  await click(board, "(c)", /Undo/, /Undo/, /Undo/);
  assert.equal((await nodes())[2], "n2: accepted[x] 1, Get x → waiting");
  assert.equal((await texts(board, "badge"))[0], "! will fail", "losing n1's reply would still avert it");
  await click(board, /Redo/);
  assert.equal((await texts(board, "badge"))[0], "✗ broken");
  await click(board, "(c)");
  assert.equal((await nodes())[2], "n2: accepted[x] 1, Get x → 1");
  assert.equal((await texts(board, "badge"))[0], "✗ broken");
  assert.match((await texts(board, "outcome"))[0], /^✗ Promise broken\s+Expected 2 for Get x at n2; got 1\./);
  await shoot("replacement-c");
  await click(board, "(d)");
  assert.equal(await verdict(board), "failed");
  await shoot("replacement");
  await assertLegible(page);

  await click(board, /Try the correct design/);
  assert.equal(await verdict(board), "kept");
  await click(board, "(c)");
  assert.equal((await nodes())[2], "n2: accepted[x] 1, Get x → waiting");
});

test("two entries that are committed at one index raise the alarm, even if no node overwrites its own", async (context) => {
  const { page } = await open(context, FIGURE_8);
  const alarm = (...nodes) =>
    page.evaluate((nodes) => Faultline.protocols.get("raft-log")({ nodes, trace: { nodes: ["n0", "n1"], events: [], messages: [] } }, []).table.alarm, nodes);
  const up = (term, committed) => ({ state: `Server { role: Follower, term: 3, committed: ${committed}, log: [Entry { term: ${term} }] }`, disk: [] });
  const down = { state: null, disk: [["term", "3"], ["log", '[{"term":3}]']] };
  for (const other of [up(2, 1), up(3, 0), down]) assert.equal(await alarm(up(2, 1), other), undefined);
  assert.equal(await alarm(up(2, 1), up(3, 1)), "Entry 1 was committed twice: from term 2, and from term 3.");
});

/** Runs in the page. Replaces a closed board with one whose nodes have these names, and returns the names that cannot be read. */
async function unreadable(root, names) {
  const about = { names: names.slice(0, 2), promise: "", invariants: [], faults: {}, workloads: [[]] };
  const trace = JSON.stringify({ nodes: names, calls: [], events: [], messages: [], spans: [] });
  const snapshot = { now: 0, events: 0, trace, busy: [], pending: [], happened: [], nodes: names.map(() => ({ state: "Node { value: 1 }", disk: [] })) };
  const game = await Faultline.Game.of(async (question) => JSON.stringify(JSON.parse(question).plan ? { snapshot, failure: null, events: 1 } : about));

  const fresh = root.cloneNode();
  root.replaceWith(fresh);
  const board = new Faultline.Board(fresh, document.createElement("div"));
  await board.act(() => game.start().then(() => board.seat(game, [])));

  const frame = fresh.querySelector(".play-drawing").getBoundingClientRect();
  const cards = [...fresh.querySelectorAll(".play-node")].map((card) => card.getBoundingClientRect());
  const contains = (a, b) => a.left <= b.left + 1 && b.right <= a.right + 1 && a.top <= b.top + 1 && b.bottom <= a.bottom + 1;
  const overlaps = (a, b) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  const labels = fresh.querySelectorAll(".play-head b");
  return names.filter((name, node) => {
    const letters = document.createRange();
    letters.selectNodeContents(labels[node]);
    const isWhole = labels[node].textContent === name && contains(cards[node], letters.getBoundingClientRect());
    return !isWhole || !contains(frame, cards[node]) || cards.some((other) => overlaps(cards[node], other));
  });
}

for (const width of [1920, 1280, 390])
  test(`at ${width} pixels, any number of nodes can be told apart, whatever their names`, async (context) => {
    const { board, shoot } = await open(context, PAXOS, { width });
    for (const stem of ["n", "worker-", "THE-WAREHOUSE-IN-THE-WESTERN-REGION-WITH-NUMBER-"])
      for (const length of [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 27, 64]) {
        const names = Array.from({ length }, (_, node) => stem + node);
        assert.deepEqual(await board.evaluate(unreadable, names), [], `${length} nodes`);
        if (stem === "n" && length <= 9) assert.equal(await board.locator(".play-facts:visible").count(), length, "a ring has room for their states");
        if ([9, 64].includes(length)) await shoot(`${width}-${length}-${stem.length}`);
      }
  });

for (const width of [1920, 1280, 390])
  test(`at ${width} pixels, every box of a board that scrolls says so`, async (context) => {
    const { page, board, shoot, accept } = await open(context, FIGURE_8, { width });
    await accept();
    await click(board, "(c)");
    for (const title of ["Messages", "State", "History"]) await unfold(board, title);
    await click(board, /^n0:/);
    await shoot(`scrolling-${width}`);
    assert.ok(await board.locator(".play-timeline").evaluate((box) => box.scrollHeight > box.clientHeight));
    assert.deepEqual(await page.evaluate(unsigned), []);
  });

test("a machine is destroyed from its menu, and no second one until it has rebuilt", async (context) => {
  const { board, accept } = await open(context, REPLACEMENT, PHONE);
  await accept();
  await click(board, /^n1:/, /Destroy the machine/);
  assert.deepEqual(await texts(board, "news"), ["n1's machine is destroyed, along with its disk."]);
  await click(board, /^n1: destroyed/, /Start a replacement/, /^n0:/, /Destroy the machine/);
  assert.deepEqual(await texts(board, "news"), ["n1 has not rebuilt yet. Until it has, no other machine can be lost."]);

  await click(board, /100 ms/, /^n0:/, /Destroy the machine/);
  assert.match((await texts(board, "news"))[0], /n0's machine is destroyed/);
});

test("a closed board opens in full screen, and its address restores the position", async (context) => {
  const { page, place, board, shoot } = await open(context, FIGURE_8, { viewport: { width: 1600, height: 900 } });
  await place.getByRole("button", { name: "Full screen" }).click();
  await verdict(board);
  await press(board, "ArrowDown", "ArrowDown", "ArrowDown", "Enter");
  await board.getByLabel("Design").selectOption("correct");
  await click(board, /Send Get/, /Duplicate .* to n1/, /Lose .* to n2/, /^n3:/, /Cut off/, /^Step/, /^Step/, /Undo/);
  await page.waitForURL(/design=correct&stage=c&moves=ask.*n3%3Bnext$/);
  await shoot("full");
  assert.equal(await place.evaluate((place) => place.scrollHeight - place.clientHeight), 0, "it fits on a projector");
  const state = async () => {
    for (const title of ["History", "Messages"]) await unfold(board, title);
    return [await table(board), await texts(board, "timeline"), await texts(board, "letter")];
  };
  const before = await state();
  await page.reload();
  await verdict(board);
  assert.deepEqual(await state(), before);
  await press(board, "Escape");
  assert.equal(await page.locator(".play-place.fl-full").count(), 0);
});

test("an address with nonsense is followed as far as it makes sense", async (context) => {
  const settings = { design: "x", stage: "constructor", moves: "fire n0 Election;restart <b>n9;next" };
  const { place, board, shoot } = await open(context, ELECTION, { settings, theme: "navy" });
  assert.deepEqual(await texts(board, "news"), ["The move “restart <b>n9” is not possible here. The board stops before it."]);
  assert.equal(await place.getAttribute("data-settings"), "moves=fire+n0+Election");
  await shoot("election");
});

test("a snapshot keeps the logs aligned, and all fields can be shown", async (context) => {
  const moves = `cut n2;${"ask n0 Get(x);wait 5;".repeat(5)}crash n1 now`;
  const { board, shoot } = await open(context, SNAPSHOT, { settings: { design: "correct", moves }, viewport: { width: 1280, height: 720 } });
  await shoot("snapshot");
  assert.equal(await table(board), "S S S S 1* | S S S S 1 | ");
  await unfold(board, "State");
  await board.getByLabel("Show all fields").check();
  await verdict(board);
  assert.match((await texts(board, "state"))[0], /role: Leader[^]*progress[^]*on disk[^]*voted for: n0/i);
});

test("the timeline's dots stay beside sentences that wrap", async (context) => {
  const { page, board, shoot } = await open(context, REGISTER, { width: 400, settings: { fields: "all", plan: "recorded", moves: "finish" } });
  await shoot("plain");
  assert.equal(await verdict(board), "failed");
  await press(board, "Escape");
  await unfold(board, "History");
  await page.waitForFunction(() => {
    const boxes = (selector) => [...document.querySelectorAll(selector)].map((part) => part.getBoundingClientRect());
    const rows = boxes(".play-timeline .play-is-deliver:is(li)");
    const dots = boxes(".play-dot.play-is-deliver");
    return rows.some(({ height }) => height > 30) && rows.every(({ y }, row) => Math.abs(dots[row]?.y - y - 8) < 2);
  });
});

test("a design is drawn only as far as it fits the stub", async (context) => {
  const { page } = await open(context, PAXOS);
  const drawn = (exercise, state, ...sent) =>
    page.evaluate(
      ([exercise, state, sent]) => {
        const messages = sent.map(([contents, to]) => ({ contents, from: 0, to, cause: 0 }));
        const view = Faultline.protocols.get(exercise)({ nodes: [{ state, disk: [] }], trace: { nodes: ["n0"], events: [], messages } }, []);
        return view ? (view.table ? "all" : "roles") : "nothing";
      },
      [exercise, state, sent],
    );
  const leader = (log) => `Server { role: Leader, term: 1, log: [${log}] }`;
  for (const [expected, ...design] of [
    ["all", "raft-log", leader("Entry { term: 1 }")],
    ["roles", "raft-log", leader("Entry { term: 0 }")],
    ["roles", "raft-log", leader("Entry(1, None)")],
    ["roles", "raft-snapshot", leader("")],
    ["nothing", "raft-log", "Server { state: Leading, term: 1 }"],
    ["nothing", "raft-log", ""],
    ["all", "paxos", "", ["Prepare(1.0)", 0]],
    ["nothing", "paxos", "", ["Prepare(1.0)", 1]],
    ["nothing", "paxos", "", ["Gossip", 0]],
  ])
    assert.equal(await drawn(...design), expected, design.join());
});

test("a closed board draws its own nodes, and neither loads nor tells anything", async (context) => {
  const { page, place, board } = await open(context, ["coordination/atomic-commit", "participant-aborts-alone"]);
  assert.deepEqual(await board.locator(".play-still text").allTextContents(), ["agency", "hotel", "airline"]);
  assert.doesNotMatch(await place.innerText(), /abort/);
  assert.doesNotMatch(await page.evaluate(() => performance.getEntries().map(({ name }) => name).join()), /wasmz/);
});

test("the register is broken with the keyboard alone", async (context) => {
  const { page, board } = await open(context, REGISTER);
  const address = page.url();
  const reach = async (key, label) => {
    for (let presses = 0; !label.test(await page.evaluate(() => document.activeElement.ariaLabel)); presses++) {
      assert.ok(presses < 200, `${key} leads to ${label}`);
      await page.keyboard.press(key);
    }
  };
  const choose = async (...labels) => {
    for (const label of labels) {
      assert.equal(await verdict(board), "holds");
      await reach("ArrowDown", label);
      await press(board, "Enter");
    }
  };
  await verdict(board);
  assert.equal(await board.getAttribute("data-playing"), "false", "under reduced motion, it waits");
  await reach("Tab", /^n0:/);
  await choose(/^n0:/, /Send Write/, /^Ask.* to n1/, /^Have/, /^Store.* to n1/, /^Stored/, /^n1:/, /Send Read/, /^n2:/, /Send Read/);
  assert.match((await texts(board, "outcome"))[0], /n2 responds to “Read” with “0”, but a single machine would return 1\.[^]*You broke it/);
  assert.equal((await texts(board, "facts"))[2], "value 0");

  await press(board, "ArrowLeft");
  await reach("ArrowUp", /^Store.* to n2/);
  await press(board, "Space");
  await assertLegible(page);
  await press(board, "Escape", "d");
  assert.equal(await board.locator(".play-packet").count(), 3);
  await press(board, "x", "Enter");
  assert.deepEqual(await texts(board, "node:last-child mark"), ["1"]);
  await choose(/^n2:/, /Send Read/);
  assert.equal(await verdict(board), "holds", "after an undo, the run goes on differently");
  assert.equal(page.url(), address);
});

test("the three tasks end as their page says, and not with the correct designs", async (context) => {
  const { page } = await open(context, ELECTION, PHONE);
  const answers = [
    [/Send/, /Deliver/, /Lose/, /Fire/, /Deliver/, /Deliver/],
    [/Send Put x/, /Send Put x/, /Deliver Copy.*number 2.* to n1/, ...Array(7).fill(/Deliver/)],
    [/Fire .* n0/, /Fire .* n1/, /Deliver .*n0 to n2/, /^n2:/, /^Crash$/, /Restart/, /Deliver .*n1 to n2/, /Deliver .*n2 to n0/],
  ];
  for (const [task, steps] of answers.entries()) {
    const board = page.locator(".play").nth(task);
    const all = [...steps, ...(task === 2 ? [/Deliver .*n2 to n1/] : [])];
    await click(board, ...all.slice(0, -1));
    assert.equal((await texts(board, "badge"))[0], "✗ broken", "the badge does not wait for the check");
    await click(board, all.at(-1));
    assert.equal(await verdict(board), "failed");
    assert.deepEqual(await texts(board, "caveat"), []);
    await unfold(board, "History");
    assert.doesNotMatch(await board.innerText(), /\w\(|[{`]/);
    await click(board, /Try the correct design/, ...steps);
    assert.equal(await verdict(board), "holds");
  }
  await assertLegible(page);
});

test("the board shows how without praise, and without WebAssembly the recording does", async (context) => {
  const { page, place, board } = await open(context, REGISTER);
  assert.ok(await place.locator("figure").isHidden());
  const tick = await holdTimers(board);
  await click(board, /Show me how/, /^Pause/, /^Step/, /^Play/);
  await page.waitForFunction(() => window.held);
  while (await tick());
  assert.equal(await verdict(board), "failed");
  assert.match((await texts(board, "outcome"))[0], /n1 responds to “Read” with “1”\.\nn2 responds to “Read” with “0”/);
  assert.match((await texts(board, "praise"))[0], /^This is the bug/);

  await page.addInitScript(() => delete window.WebAssembly);
  await page.reload();
  await place.locator("figure").waitFor();
  assert.equal(await board.count(), 0);
});

test("a demo replaces a leader, starts over, waits off screen, and keeps the address short", async (context) => {
  const { page, place, board } = await open(context, RAFT, { ...PHONE, reducedMotion: "no-preference" });
  const tick = await holdTimers(board);
  await page.waitForFunction(() => window.held);
  const [leaders, heights] = [new Set(), new Set()];
  for (let ticks = 0; ticks === 0 || (await board.getAttribute("data-step")) !== "0"; ticks++) {
    assert.ok(ticks < 200 && (await tick()));
    leaders.add((await texts(board, "nodes"))[0].match(/n\d leader/)?.[0]);
    heights.add(await heightToTransport(board));
  }
  assert.deepEqual([leaders.size, heights.size], [3, 1], "two leaders, and none in between");

  await page.evaluate(() => (document.querySelector("main").style.transform = "translateY(200vh)"));
  await page.waitForFunction(() => !window.held);
  await page.evaluate(() => (document.querySelector("main").style.transform = ""));
  await page.waitForFunction(() => window.held);

  for (let ticks = 0; ticks < 6; ticks++) await tick();
  assert.equal(await place.getAttribute("data-settings"), "");
  await click(board, /^n1:/);
  assert.equal(await tick(), false);
  const settings = Object.fromEntries(new URLSearchParams(await place.getAttribute("data-settings")));
  assert.match(settings.moves, /^ask .*next\*\d/);
  const linked = await open(context, RAFT, { settings, reducedMotion: "no-preference" });
  assert.deepEqual([await table(linked.board), await linked.board.getAttribute("data-playing")], [await table(board), "false"]);
});

test("the landing page's demo breaks the promise, says how, and starts over without moving the page", async (context) => {
  const { page, board } = await open(context, REGISTER, { ...PHONE, reducedMotion: "no-preference" });
  const tick = await holdTimers(board);
  await page.waitForFunction(() => window.held);
  const heights = new Set([(await board.boundingBox()).height]);
  for (let ticks = 0; (await verdict(board)) !== "failed"; ticks++) {
    assert.ok(ticks < 10 && (await tick()));
    heights.add((await board.boundingBox()).height);
  }
  assert.deepEqual(await texts(board, "news"), ["n2 responds to “Read” with “0”, but a single machine would return 1."]);
  assert.equal((await texts(board, "badge"))[0], "✗ broken");
  assert.equal(heights.size, 1);

  await tick();
  assert.equal(await board.getAttribute("data-step"), "0");
});

test("a puzzle starts over when the reader takes it over from the demo", async (context) => {
  const { board } = await open(context, REGISTER, { reducedMotion: "no-preference" });
  await board.locator(".play-call").first().waitFor();
  await click(board, /^n1:/, /Send Write/);
  assert.deepEqual([await board.getAttribute("data-step"), await board.getAttribute("data-playing")], ["1", "false"]);
});
