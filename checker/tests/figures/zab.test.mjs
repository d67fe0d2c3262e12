import assert from "node:assert/strict";
import { test } from "node:test";
import { Random } from "../../../book/src/figures/base/random.mjs";
import { paxos, simulate, zab } from "../../../book/src/figures/zab/model.mjs";
import { load } from "./book.mjs";

const { figure, run, preset, quoted, answer } = await load("zab");
const paths = (changes) => changes.map(({ path }) => path);

test("through six random leaders, both protocols keep every committed slot, and Zab keeps primary order", () => {
  const random = new Random(1);
  for (let round = 0; round < 300; round++) {
    const plans = [..."abcdef"].map((name) => {
      const [leader, paths] = [random.below(3), [`/${name}`, `/${name}/x`].slice(0, random.below(3))];
      return { leader, follower: (leader + 1 + random.below(2)) % 3, paths, reached: random.below(paths.length + 1) };
    });
    for (const { epochs, delivered } of [simulate(paxos, plans), simulate(zab, plans)]) {
      for (const { nodes, follower } of epochs.slice(0, -1)) {
        nodes[follower].log.forEach(({ change }, slot) => assert.equal(delivered[slot], change));
      }
    }
    assert.deepEqual(Object.values(simulate(zab, plans).violations).flat(), []);
  }
});

test("the default is the run from Figure 1 of the Zab paper", () => {
  const result = run();
  assert.deepEqual(paths(result.paxos.delivered), ["/b", "/a/x"]);
  assert.deepEqual(Object.values(result.paxos.violations).map(paths), Array(4).fill(["/a/x"]));
  assert.deepEqual(paths(result.zab.delivered), ["/b"]);
});

test("the lesson quotes the model", () => {
  let cases = [{}];
  for (const [name, { values, options }] of Object.entries(figure.controls)) {
    cases = cases.flatMap((settings) => (values ?? Object.keys(options)).map((value) => ({ ...settings, [name]: value })));
  }
  const runs = cases.filter((settings) => figure.constrain(settings).fromN1 === settings.fromN1).map(run);
  const violating = (protocol, ...names) => runs.filter((one) => names.some((name) => one[protocol].violations[name].length)).length;
  quoted(`Of the ${runs.length} possible runs, Paxos violates primary order in ${violating("paxos", "local", "global")} and`);
  quoted(`primary integrity in ${violating("paxos", "integrity")},`);
  assert.equal(violating("zab", "local", "global", "integrity"), 0);
  quoted(`> \`${paths(preset("/a reaches n2").zab.delivered).join("`, followed by `")}\`. The leader`);
  quoted(`it delivers \`${preset("An uncommitted change survives").zab.delivered.at(-1).path}\`, which only`);
  assert.equal(answer(), "Nothing");
});
