// Plays on a board, as a reader does: each move waits until the board has shown the one before.
const idle = (board) => board.and(board.page().locator("[aria-busy=false]")).waitFor({ timeout: 120_000 });

// Runs in the page. Opens one menu after another until a button with this name shows, and returns that button.
async function reveal(root, name) {
  const fits = (text) => (typeof name === "string" ? text.includes(name) : name.test(text));
  const find = () => [...root.querySelectorAll("button")].find((button) => fits(button.ariaLabel ?? button.textContent));
  const openers = [...root.querySelectorAll(/Deliver|Lose|Duplicate/.test(name) ? ".play-packet" : ".play-node")];
  for (const opener of openers) {
    if (find()) break;
    opener.click();
    while (root.ariaBusy === "true") await new Promise((done) => setTimeout(done));
  }
  const button = find();
  if (!button) throw new Error(`no button matches ${name}`);
  button.closest(".play details")?.setAttribute("open", "");
  // At the top, the book's menu bar would take the click.
  button.scrollIntoView({ block: "center" });
  return button;
}

export async function click(board, ...names) {
  for (const name of names) {
    await idle(board);
    const button = await board.evaluateHandle(reveal, name);
    // Even the button of an impossible step can be pressed.
    await button.click({ force: true });
  }
  await idle(board);
}

export async function unfold(board, title) {
  const fold = board.locator(".play-folds > details", { has: board.page().locator("summary", { hasText: title }) });
  await fold.locator("summary").click();
  await fold.locator(".play-name").first().waitFor();
}

export async function press(board, ...keys) {
  for (const key of keys) {
    await board.page().keyboard.press(key);
    await idle(board);
  }
}

export const verdict = (board) => idle(board).then(() => board.getAttribute("data-verdict"));
