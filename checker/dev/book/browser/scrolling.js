// @ts-check
// Finds the boxes of pictures and boards that hide some of their contents.

/** Runs in the page. Returns the boxes that scroll without saying in which direction, or say so without scrolling. */
export async function unsigned() {
  for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);

  /** @param {Element} box */
  function isWrong(box) {
    const { overflowX, overflowY } = getComputedStyle(box);
    if (![overflowX, overflowY].includes("auto") || !box.checkVisibility()) return false;

    const after = getComputedStyle(box, "::after");
    const sign = (after.display === "none" ? "" : after.content) + getComputedStyle(box, "::before").content;
    const isWrongAbout = (/** @type {number} */ hidden, /** @type {RegExp} */ arrows) => (arrows.test(sign) ? hidden === 0 : hidden > 1);
    return isWrongAbout(box.scrollHeight - box.clientHeight, /[↑↓]/) || isWrongAbout(box.scrollWidth - box.clientWidth, /[←→]/);
  }
  return [...document.querySelectorAll(".fl-page *, .fl *")].filter(isWrong).map((box) => `${box.localName}.${box.className}`);
}
