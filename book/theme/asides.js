// @ts-check
// Opens folded optional reading when a link or a search result points into it.
(() => {
  "use strict";
  /** @param {string} selector What the folds must contain. */
  function unfold(selector) {
    const folds = document.querySelectorAll(`details.aside:not([open]):is(${selector}, :has(${selector}))`);
    for (const fold of folds) fold.setAttribute("open", "");
    if (folds.length > 0) document.querySelector(":target")?.scrollIntoView();
  }

  for (const event of ["load", "hashchange"]) addEventListener(event, () => unfold(":target"));
  addEventListener("load", () => unfold("mark[data-markjs]"));
})();
