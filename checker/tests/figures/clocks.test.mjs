import assert from "node:assert/strict";
import { test } from "node:test";
import { Random } from "../../../book/src/figures/base/random.mjs";
import { NAMES, misordered, relation, scriptOf, simulate, smaller } from "../../../book/src/figures/clocks/model.mjs";
import { load } from "./book.mjs";

const { figure, run, preset, quoted, answer } = await load("clocks");

test("in random runs, each clock gives exactly the guarantees in the lesson's table", () => {
  const random = new Random(1);
  const pairs = Array.from({ length: 200 }).flatMap(() => {
    const script = [...NAMES].map(() => random.below(3) + NAMES[random.below(8)]).join("-");
    const events = simulate(script, [0, 1, 2].map(() => 5 * random.below(21) - 50));
    for (const event of events) {
      const known = events.filter((other) => ["past", "selected"].includes(relation(other, event)));
      assert.deepEqual(event.vector, [0, 1, 2].map((entry) => known.filter(({ process }) => process === entry).length));
      assert.equal(event.hybrid[0], Math.max(...known.map(({ wall }) => wall[0])));
    }
    return events.flatMap((a) => events.map((b) => [a, b]));
  });
  const always = (holds) => (pairs.every(([a, b]) => holds(a, b)) ? "yes" : "no");
  for (const [clock, name] of Object.entries({ wall: "wall", lamport: "Lamport", hybrid: "hybrid logical", vector: "vector" })) {
    const converse = always((a, b) => !smaller(clock, a, b) || relation(a, b) === "past");
    quoted(`| ${name} clock | ${always((a, b) => !misordered(clock, a, b))} | ${converse} |`);
  }
});

test("a script loses impossible messages and surplus events", () => {
  assert.equal(scriptOf(run({ events: "0a-0a-7-1z-2a" }).events), "0-0-1-2a");
  assert.equal(run({ events: "1".repeat(999) }).events.length, NAMES.length);
  assert.equal(run({ events: "", selected: "?" }).selected.name, "a");
});

test("the lesson quotes the model", () => {
  const [, b, c, , e, f, g] = run({ events: `${figure.defaults.events}-1` }).events;
  quoted(`*c* has the clock \`${c.vector.join(" ")}\``);
  quoted(`*e*, which is \`${e.vector.join(" ")}\``);
  quoted(`\`${g.vector.join(" ")}\`. Event *g* is ${relation(g, f)} with *f* (\`${f.vector.join(" ")}\`)`);
  quoted(`sent at ${b.wall} arrived at ${c.wall}.`);
  quoted(`*c* gets (${c.hybrid.join(", ")})`);
  const { 4: busy, 7: h } = preset("A busy process").events;
  quoted(`*h* has Lamport timestamp ${h.lamport} and *e* has ${busy.lamport}, although *h* occurs ${h.wall[0] - busy.wall[0]} ms later`);
  assert.deepEqual(e.hybrid, [...e.wall, 0]);
  assert.equal(answer(), "Only wall-clock");
});
