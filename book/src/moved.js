// Included by a page whose sections have moved. It sends a link to one of their anchors, which `data-anchors` matches, on to
// the page `data-to`.
{
  const { to, anchors } = document.currentScript.dataset;
  const follow = () => {
    const id = location.hash.slice(1);
    const hasMoved = new RegExp(`^(${anchors})$`).test(id) && !document.getElementById(id);
    // The printed page is the whole book.
    if (hasMoved && !/\/print(\.html)?$/.test(location.pathname)) location.replace(to + location.search + location.hash);
  };
  addEventListener("DOMContentLoaded", follow);
  addEventListener("hashchange", follow);
}
