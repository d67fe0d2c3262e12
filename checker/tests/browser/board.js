// Plays on a board, as a reader does: each move waits until the board has shown the one before.
const idle = (board) => board.and(board.page().locator("[aria-busy=false]")).waitFor({ timeout: 120_000 });

export async function click(board, ...names) {
  for (const name of names) {
    await idle(board);
    const button = board.getByRole("button", { name }).first();
    // At the top, the book's menu bar would take the click.
    await button.evaluate((button) => button.scrollIntoView({ block: "center" }));
    // Even the button of an impossible step can be pressed.
    await button.click({ force: true });
  }
  await idle(board);
}

export async function press(board, ...keys) {
  for (const key of keys) {
    await board.page().keyboard.press(key);
    await idle(board);
  }
}

export const verdict = (board) => idle(board).then(() => board.getAttribute("data-verdict"));
