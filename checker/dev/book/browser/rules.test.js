// Plays every scenario of every node exercise at random, on the solutions, without a browser.
// `SEED` chooses the games, and `STEPS` lengthens them.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import "../../../../book/theme/play/game.js";

const { Game, compile, decode, encode, suiteIn } = Faultline;
const ROOT = fileURLToPath(new URL("../../../..", import.meta.url));
const STEPS = Number(process.env.STEPS ?? 12);
// Every step repeats the whole run, so a run with more events than this gets only a few steps.
const LONG_RUN = { events: 30_000, steps: 2 };
const FIXED = [
  "cancelled-charge",
  "ask-again",
  "causal-broadcast",
  "commit-wait",
  "consistent-backup",
  "database",
  "database-consensus",
  "database-replacement",
  "database-replicated",
  "database-sessions",
  "database-sharded",
  "database-stale-reads",
  "database-transactions",
  "failover",
  "idempotent-payments",
  "mvcc",
  "or-set",
  "outbox",
  "primary-backup",
  "retry-storm",
  "rolling-upgrade",
  "saga",
  "shard-migration",
  "sharded-transactions",
  "signed-requests",
  "stale-cache",
  "stale-plan",
  "stream-windows",
  "two-phase-commit",
  "write-ahead-log",
];
const read = (...path) => readFileSync(join(...path), "utf8");
const scratch = mkdtempSync(join(tmpdir(), "faultline-"));
const file = join(scratch, "exchange.json");
after(() => rmSync(scratch, { recursive: true }));

const exercises = readdirSync(join(ROOT, "exercises"), { recursive: true })
  .filter((path) => path.endsWith("exercise.toml") && /^kind = "(node|incident)"/m.test(read(ROOT, "exercises", path)))
  .map(dirname)
  // A board cannot show connections.
  .filter((folder) => !read(ROOT, "exercises", folder, "tests/grade.rs").includes(".connections("));
const packages = exercises.flatMap((folder) => ["-p", read(ROOT, "solutions", folder, "Cargo.toml").match(/name = "(.*)"/)[1]]);
// A game takes few runs, so optimizing would cost more than it saves.
const options = ["--features", "simulator/play", "--config", "profile.dev.opt-level=0"];
const built = execFileSync("cargo", ["test", "--quiet", "--no-run", "--message-format=json", ...options, ...packages], {
  cwd: ROOT,
  encoding: "utf8",
})
  .trim()
  .split("\n")
  .map(JSON.parse);

// Every possible step, with the kind of event that it must cause at which node. Likelier steps are there more than once.
function steps(game) {
  const { pending, nodes } = game.moment;
  const messages = pending.filter(({ kind }) => kind === "message");
  const deliveries = messages.map((event) => [
    game.happen(event),
    // The scenario can pause the receiver while the message is in flight.
    ({ trace }) => trace.messages[event.message].fate.kind !== "in-flight" || game.isPaused(event.to),
  ]);
  const count = (change) => (moment) => moment.pending.length === pending.length + change;
  const causes =
    (kind, at) =>
    ({ trace }, before) =>
      trace.events.slice(before.trace.events.length).some(({ node, what }) => node === at && what.kind === kind);
  const groups = [
    ...Array(4).fill(deliveries),
    ...Array(2).fill(nodes.flatMap((_, node) => game.requests(node).map((step) => [step, causes("request", node)]))),
    messages.flatMap((event) => [
      [game.lose(event), count(-1)],
      [game.duplicate(event), count(1)],
    ]),
    pending
      .filter(({ kind }) => kind === "timer")
      .map((event) => [game.happen(event), (moment, before) => moment.checking || causes("timer", event.node)(moment, before)]),
    nodes.flatMap(({ state }, node) =>
      state === null
        ? [[game.restart(node), causes("restart", node)]]
        : [
            [game.crash(node, "now"), causes("crash", node)],
            [game.crash(node, "before"), ({ nodes }) => nodes[node].doomed],
            [game.destroy(node), ({ nodes, rebuilding }) => rebuilding === node && nodes[node].disk.length === 0],
          ],
    ),
    [
      ...nodes.map((_, node) => [game.cut(node), () => game.cuts().length > 0]),
      ...game.cuts().map((cut) => [game.heal(cut), (_, before) => game.cuts().length < game.cuts(before).length]),
      [game.wait(20_000), (moment, before) => moment.now === before.now + 20_000],
    ],
    game.about.names.flatMap((_, node, { length }) =>
      [[], ["second"], ["first", "second"]].map((copies) => {
        const peer = (node + 1 + copies.length) % length;
        const isHeard = ([copy, listeners]) => listeners.includes(peer) === copies.includes(copy);
        return [game.lie(node, [peer], copies), () => Object.entries(game.listeners(node)).every(isHeard)];
      }),
    ),
    [[game.next(), (moment, before) => moment.events === before.events + 1]],
  ];
  return groups.map((group) => group.filter(([{ why }]) => !why)).filter((group) => group.length);
}

const past = ({ trace }) =>
  trace.events.map(({ at, node, what }) => `${at} ${node} ${what.kind} ${trace.messages[what.message]?.contents}`);

async function playAtRandom(game, run) {
  let seed = Number(process.env.SEED ?? 1) * 1000 + game.about.scenario.length;
  const pick = (choices) => choices[(seed = (seed * 48271) % 2147483647) % choices.length];
  await game.start();
  assert.ok(steps(game).length > 0, "there is a first step");
  const most = game.moment.left > LONG_RUN.events ? LONG_RUN.steps : STEPS;
  for (let taken = 0; taken < most && steps(game).length; taken++) {
    assert.ok(
      !game.moment.failure || game.excesses.length,
      `the solution is blamed: ${game.moment.failure?.text}\n${encode(game.moment.plan)}`,
    );
    const before = game.moment,
      [step, hasHappened] = pick(pick(steps(game)));
    await step.take();
    assert.deepEqual(past(game.moment).slice(0, before.trace.events.length), past(before), "a step leaves the past alone");
    assert.ok(game.moment.ended || hasHappened(game.moment, before), `step ${taken} does what it says: ${hasHappened}`);
  }
  assert.equal(
    run("FAULTLINE_PLAN", encode(game.moment.plan)).status !== 0,
    game.moment.failure !== null,
    "the replay has the same verdict",
  );
}

// If the book has a board for this scenario, its module must make the same run.
async function compareWithBook({ about, moment }, exercise) {
  const path = join(ROOT, `book/src/designs/${exercise}.wasmz`);
  const module = existsSync(path) && (await compile(new Response(readFileSync(path))));
  const wanted = `${about.scenario}__solution`;
  if (!module || !WebAssembly.Module.exports(module).some(({ name }) => name === wanted)) return;
  const there = await (await Game.of(suiteIn(module, wanted))).look(moment.plan, moment.place);
  assert.deepEqual([past(there), there.nodes], [past(moment), moment.nodes], "run `cargo checker record`");
}

test("numbers keep all 64 bits", () => {
  const text = '{"a":18446744073709551615,"b":"\\"18446744073709551615","c":[-9223372036854775807,1.5]}';
  assert.equal(encode(decode(text)), text);
});

assert.ok(exercises.length > 0);
for (const folder of exercises) {
  const { executable } = built.find(
    ({ executable, manifest_path }) => executable && manifest_path.endsWith(join(folder, "Cargo.toml")),
  );
  let hasFive = false;
  // A what-if names a test too, but not one of the suite.
  const tables = read(ROOT, "exercises", folder, "exercise.toml").split(/^(?=\[\[)/m);
  for (const [, scenario] of tables.filter((table) => !table.startsWith("[[what-if]]")).join("").matchAll(/^test = "(\w+)"/gm))
    test(`${folder}: ${scenario}`, async () => {
      const run = (variable, text) => (
        writeFileSync(file, text),
        spawnSync(executable, ["--exact", scenario], { env: { [variable]: file } })
      );
      const suite = (question) => (run("FAULTLINE_PROBE", question), read(file));
      const [game, larger] = [await Game.of(suite), await Game.of(suite, { "five-nodes": true })];
      if (!game.about.names.length) return;
      hasFive ||= larger.about.names.length === 5;
      await playAtRandom(game, run);
      await compareWithBook(game, basename(folder));
      if (larger.about.names.length !== game.about.names.length) await playAtRandom(larger, run);
    });
  if (basename(folder) === "byzantine-broadcast")
    test("the reader makes one node lie, and no second one", async () => {
      const game = await Game.of((question) => {
        writeFileSync(file, question);
        spawnSync(executable, ["--exact", "four_nodes_withstand_a_liar"], { env: { FAULTLINE_PROBE: file } });
        return read(file);
      });
      await game.start();
      await game.lie(0, [3], ["second"]).take();
      await game.requests(0).find(({ label }) => label === "Broadcast(10)").take();
      const sent = game.moment.pending.filter(({ key }) => key).map(({ from, to, label }) => `${game.names[from]} ${to} ${label}`);
      assert.deepEqual(sent, ["n0 1 Initial(10)", "n0 2 Initial(10)", "n0′ 3 Initial(11)"]);
      assert.match(game.lie(1, [2], []).why, /no liar besides n0/);
      await game.finish().take();
      assert.equal(game.verdict, "kept");
    });
  if (basename(folder) === "database-replacement")
    test("the reader destroys one machine at a time, and only where the scenario loses machines", async () => {
      const start = async (scenario) => {
        const game = await Game.of((question) => {
          writeFileSync(file, question);
          spawnSync(executable, ["--exact", scenario], { env: { FAULTLINE_PROBE: file } });
          return read(file);
        });
        await game.start();
        return game;
      };
      assert.match((await start("a_single_node_still_works")).destroy(0).why, /does not cover the loss/);

      const game = await start("three_nodes_keep_all_promises_despite_all_faults");
      await game.destroy(1).take();
      assert.ok(game.awaitsReplacement(1));
      assert.match(game.destroy(0).why, /n1 has not rebuilt yet/);

      await game.restart(1).take();
      assert.match(game.destroy(0).why, /n1 has not rebuilt yet/);
      assert.ok(!game.destroy(1).why, "the replacement itself can be lost");

      await game.crash(1, "now").take();
      assert.ok(!game.awaitsReplacement(1), "a replacement that crashes keeps its disk");
      await game.restart(1).take();

      for (const node of [0, 2, 1]) {
        assert.deepEqual(game.excesses, []);
        await game.wait(50_000).take();
        assert.equal(game.moment.rebuilding, undefined);
        await game.destroy(node).take();
        await game.restart(node).take();
      }
      assert.deepEqual(game.excesses, ["destroyed 4 machines"]);
      await game.finish().take();
      assert.equal(game.verdict, "kept");
    });
  test(`${folder} can be played with five nodes, unless its contract fixes the nodes`, () =>
    assert.equal(hasFive, !FIXED.includes(basename(folder))));
}
