// @ts-check
// Loads mdBook's search for an instructor's edited index.hbs from 0.1.4, which only names the
// scripts. With mdBook's own template, this does nothing.
(() => {
  "use strict";
  const toggle = document.getElementById("mdbook-search-toggle");
  const panel = document.getElementById("mdbook-search-wrapper");
  const field = /** @type {HTMLInputElement} */ (document.getElementById("mdbook-searchbar"));
  const scripts = panel?.dataset.scripts?.split(" ");
  if (!toggle || !panel || !scripts) return;

  // Once mdBook's scripts run, they handle these events.
  const waiting = new AbortController();
  const { signal } = waiting;

  const load = () => {
    waiting.abort();
    const loads = scripts.map((src) => new Promise((onload) => {
      document.head.append(Object.assign(document.createElement("script"), { src, async: false, onload }));
    }));
    return Promise.all(loads);
  };

  const open = async () => {
    // The field appears immediately, so that nothing that the reader types is lost.
    panel.classList.remove("hidden");
    scrollTo(0, 0);
    field.focus();
    await load();

    // mdBook starts with the panel closed, and selects the text when it opens it.
    toggle.click();
    field.setSelectionRange(field.value.length, field.value.length);
  };

  // mdBook asks this before an arrow key turns the page.
  Object.assign(window, { search: { hasFocus: () => document.activeElement === field } });
  document.addEventListener("submit", (event) => event.preventDefault());

  toggle.addEventListener("click", open, { signal });
  document.addEventListener("keydown", (event) => {
    const isTyping = event.target instanceof Element && event.target.matches("input, select, textarea");
    if (isTyping || event.altKey || event.ctrlKey || event.metaKey || !["s", "/"].includes(event.key)) return;
    event.preventDefault();
    open();
  }, { signal });

  const query = new URLSearchParams(location.search);
  if (query.has("search") || query.has("highlight")) load().then(() => dispatchEvent(new Event("search-highlighted")));
})();
