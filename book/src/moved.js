// For an author's page whose sections have moved (see docs/book.md). It sends a link to one of their
// anchors, which `data-anchors` matches, on to the page `data-to`. The id of a run contains the name
// of its page, so `data-as` can give the new id.
{
  const { to, anchors, as: newId } = document.currentScript.dataset;
  const follow = () => {
    // The printed page is the whole book.
    if (/\/print(\.html)?$/.test(location.pathname)) return;

    const shown = new URLSearchParams(location.search).get("show");
    const id = shown ?? location.hash.slice(1);
    const hasMoved = new RegExp(`^(${anchors})$`).test(id) && !document.getElementById(id);
    if (!hasMoved) return;

    const place = location.search + location.hash;
    location.replace(to + (newId ? place.replaceAll(id, newId) : place));
  };
  addEventListener("DOMContentLoaded", follow);
  addEventListener("hashchange", follow);
}
