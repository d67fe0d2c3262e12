import assert from "node:assert/strict";
import { test } from "node:test";
import { opened } from "./site.js";

async function start(context, hasTouch) {
  const { page, complaints, close } = await opened("consistency/conflicts.html", { hasTouch, width: hasTouch ? 400 : 1280 });
  context.after(close);
  const root = page.locator("#figure-operational-transforms");
  const editors = await root.getByRole("textbox").all();
  function press(name, role = "button") {
    const control = root.getByRole(role, { name });
    return hasTouch ? control.tap() : control.press("Space");
  }
  async function shows(...texts) {
    assert.deepEqual(await Promise.all(editors.map((editor) => editor.inputValue())), texts);
    assert.deepEqual(complaints, []);
  }
  await press("Start over");
  return { page, root, editors, press, shows };
}

for (const hasTouch of [false, true]) {
  test(`operational-transforms: both delete the b, by ${hasTouch ? "touch" : "keyboard"}`, async (context) => {
    const { page, root, editors, press, shows } = await start(context, hasTouch);
    await root.getByRole("combobox").selectOption("off");
    for (const editor of editors) {
      await (hasTouch ? editor.tap() : editor.press("End"));
      for (const key of ["ArrowLeft", "Backspace"]) await page.keyboard.press(key);
    }
    await press("Deliver to Ann");
    await shows("a", "ac");
    await press("Deliver to Ben");
    await shows("a", "a");
    await root.getByRole("combobox").selectOption("on");
    await shows("ac", "ac");
  });
}

test("operational-transforms: the caret stays with its text, and the book's shortcuts are ordinary letters", async (context) => {
  const { page, editors: [ann, ben], press, shows } = await start(context, true);
  for (const key of ["Home", "X"]) await ben.press(key);
  for (const key of ["End", "ArrowLeft"]) await ann.press(key);
  await page.keyboard.type("s/?");
  await press("Deliver to Ann");
  await page.keyboard.type(" 😀");
  await shows("Xabs/? 😀c", "Xabc");
  await press("Hold messages", "checkbox");
  await press("Hold messages", "checkbox");
  await shows("Xabs/? 😀c", "Xabs/? 😀c");
  await ann.press("End");
  await page.keyboard.type(" a longer line");
  await page.waitForFunction(() => document.activeElement.scrollLeft > 100);
});

test("operational-transforms: a phone's keyboard composes and corrects words, and a tap elsewhere loses nothing", async (context) => {
  const { page, root, editors: [ann, ben], press, shows } = await start(context, true);
  const devtools = await page.context().newCDPSession(page);
  async function compose(...drafts) {
    for (const text of drafts) {
      await devtools.send("Input.imeSetComposition", { text, selectionStart: text.length, selectionEnd: text.length });
    }
  }
  await ann.tap();
  await compose("t", "ti", "tie");
  assert.ok(await root.getByText("3 held").isVisible());
  await page.keyboard.insertText("the");
  await compose("n");
  await ben.tap();
  await compose("o", "ok");
  await shows("abcthen", "abcok");
  await press("Deliver to Ben");
  await shows("abcthen", "abctok");
  await compose("!");
  await press("Hold messages", "checkbox");
  await shows("abcthenok!", "abcthenok!");
});
