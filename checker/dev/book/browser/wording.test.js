// Plays every design of the book without a browser, and looks for Rust's syntax in what a board would say about it.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";
import "../../../../book/theme/play/game.js";
import "../../../../book/theme/play/values.js";
import "../../../../book/theme/play/wording.js";
import "../../../../book/theme/play/timeline.js";
import "../../../../book/theme/play/playback.js";

const { Game, compile, decode, fieldsOf, someRequest, suiteIn, values } = Faultline;
const { news, say, sayFailure, sayLabel, sayMessage, sayResponse, saySentence } = Faultline;
const BOOK = new URL("../../../../book/", import.meta.url);
const read = (file) => readFileSync(new URL(file, BOOK));
const list = (folder) => readdirSync(new URL(folder, BOOK), { recursive: true });
const RUST = /\b(Some|None|null|NodeId|undefined)\b|\w\(|[{}[\]"`]|\d\.\.\d/;

test("values keep their meaning", () => {
  for (const [text, expected] of [
    ["Some((1.1, 20))", "20 in ballot 1.1"],
    ['Put("x", "3")', "Put x = 3"],
    ["Value(None)", "no value"],
    ['"voted for":1', "n1"],
    ["{NodeId(0): [1, 2], NodeId(1): []}", "n0 = (1, 2), n1 = none"],
    ['{"Delete":"x"}', "Delete x"],
    ["Lease { held_by: None, until: Time(1500), lines: 0..4 }", "Lease held by: none, until 1.5 ms, lines 0–3"],
    ['Say("None")', "Say None"],
  ])
    assert.equal(say(values(text, ["n0", "n1"])[0]), expected);
  assert.equal(sayLabel("Swap key=x old=Some(7) new=9"), "Swap x, old 7, new 9");
  assert.equal(sayResponse({ request: "Put(x, 3)", response: "Value(Some(2))" }), "was 2");
  assert.equal(saySentence('Expected `Chosen(10)` (as before); got {"x": "4"}.', []), "Expected Chosen 10 (as before); got “x = 4”.");
});

test("a reader's design can print anything", () => {
  for (const text of ["", ")", "A(", "{", '"', ":", ",,", "a::b::C", "[(]}", "constructor", "Some()", "Put(x, So…", "{:}"]) {
    const said = [sayLabel(text), sayFailure(text, []), sayMessage({ contents: text, label: text }, []).text, ...fieldsOf(text, []).map(say)];
    assert.doesNotMatch(said.join(), /undefined|object|function/, text);
  }
});

test("narration quotes the names from the code, and says what they are", () => {
  const nodes = ["n0", "n1", "n2"];
  const calls = [{ client: { planned: 0 }, request: "Write(1)", response: "Written" }];
  const messages = [];
  const deliver = (from, to, label) => {
    messages.push({ from, to, label, fate: { kind: "delivered" } });
    return { node: to, what: { kind: "deliver", message: messages.length - 1 } };
  };
  const [request, reply] = ["request", "reply"].map((kind) => ({ node: 0, what: { kind, call: 0 } }));
  const crash = () => ({ node: 1, what: { kind: "crash", lost: [] } });
  const restart = () => ({ node: 1, what: { kind: "restart" } });
  const after = (events) => ({ events: events.length, trace: { nodes, calls, messages, events } });

  for (const [events, expected] of [
    [[deliver(1, 0, "Have"), deliver(2, 0, "Have")], "n0 receives “Have” messages from n1 and n2."],
    [[deliver(0, 1, "Ask"), deliver(0, 2, "Ask")], "n1 and n2 receive the message “Ask” from n0."],
    [[deliver(0, 0, "Ask")], "n0 receives the message “Ask” from itself."],
    [[deliver(1, 0, "Stored"), reply], "n0 receives the message “Stored” from n1, and responds to “Write 1” with “Written”."],
    [[deliver(2, 1, "Ask"), reply], "n1 receives the message “Ask” from n2. n0 responds to “Write 1” with “Written”."],
    [[request, reply], "A client sends the request “Write 1” to n0, which responds with “Written”."],
    [[{ node: 1, what: { kind: "timer", timer: "Retry" } }], "The timer “Retry” fires at n1."],
    [
      [{ node: 1, what: { kind: "machine-loss" } }, restart(), crash(), restart()],
      "n1's machine is destroyed, along with its disk. A replacement for n1 starts with an empty disk. n1 crashes. n1 restarts.",
    ],
    [[{ node: 1, what: { kind: "note", note: "rebuilt" } }], "n1 has rebuilt."],
  ])
    assert.equal(news(after([]), after(events)), expected);
});

function everythingSaid({ about, deck, names, moment: { nodes, trace, pending, failure } }) {
  const stored = nodes.flatMap(({ state, disk }) => [...fieldsOf(state ?? "", names), ...disk.flatMap(([, text]) => values(text, names))]);
  return [
    ...stored.map(say),
    ...[...deck, ...pending.filter(({ kind }) => kind === "timer")].map(({ label }) => sayLabel(label)),
    ...trace.messages.map((message) => sayMessage(message, names).text),
    ...trace.calls.filter(({ response }) => response).map(sayResponse),
    ...[about.promise, ...about.invariants].map((text) => saySentence(text, names)),
    sayFailure(failure?.text ?? "", names),
  ];
}

for (const file of list("src/designs"))
  test(`${file} is shown in words`, async () => {
    const module = await compile(new Response(read(`src/designs/${file}`)));
    const traces = `traces/${file.replace(".wasmz", "")}`;
    const designs = WebAssembly.Module.exports(module).filter(({ name }) => /^[a-z].*__/.test(name));
    assert.ok(designs.length > 0);

    for (const { name } of designs) {
      const game = await Game.of(suiteIn(module, name));
      const check = () => assert.deepEqual(everythingSaid(game).filter((text) => RUST.test(text)), [], name);
      await game.start();
      for (const micros of [150_000, 1500]) {
        await someRequest(game)?.take();
        await game.wait(micros).take();
        check();
      }

      const plan = list(traces).find((plan) => plan.replaceAll("-", "_") === `${name}.plan`);
      if (plan) await game.start(decode(String(read(`${traces}/${plan}`))));
      await game.finish().take();
      check();
    }
  });
