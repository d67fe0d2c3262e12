// @ts-check
// A board plays a module that 0.1.7 built, as an instructor's book may have one.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import "../../../../book/theme/play/game.js";
import "../../../../book/theme/play/migrations.js";

const { Game, compile, migrated, suiteIn } = /** @type {any} */ (globalThis).Faultline;

/** Starts a game with the solution of an exercise. @param {string} commit @param {string} exercise @param {string} scenario */
async function started(commit, exercise, scenario) {
  const file = execFileSync("git", ["show", `${commit}:book/src/designs/${exercise}.wasmz`]);
  const game = await Game.of(migrated(suiteIn(await compile(new Response(file)), `${scenario}__solution`)));
  await game.start();
  return game;
}

for (const commit of ["3d876aa", "HEAD"]) {
  test(`a module of ${commit} gets another cluster size`, async () => {
    const game = await started(commit, "raft-log", "nothing_is_lost_whatever_goes_wrong");
    assert.equal(game.names.length, 3);

    await game.start({ ...game.given, faults: [{ fault: "cluster-size", last: 4 }] });
    assert.equal(game.names.length, 5);
  });

  test(`a module of ${commit} gets a call, and loses a machine`, async () => {
    const game = await started(commit, "database-replacement", "three_nodes_keep_all_promises_despite_all_faults");

    await game.requests(0).find((/** @type {any} */ { why }) => !why).take();
    assert.deepEqual(Object.keys(game.moment.trace.calls[0].client), ["planned"]);

    await game.destroy(1).take();
    assert.ok(game.awaitsReplacement(1));
    assert.ok(game.moment.trace.events.some((/** @type {any} */ { what }) => what.kind === "machine-loss"));
  });
}
