// Shows the `Debug` text of a node, one field per line, and marks what a step has changed.
(() => {
  "use strict";

  const SVG = ["svg", "path", "circle"];

  // Attributes that begin with `on` are listeners. Attributes and children that are false or missing are left out.
  function make(tag, attributes = {}, ...children) {
    const element = SVG.includes(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
    for (const [name, value] of Object.entries(attributes))
      if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
      else if (value || value === 0) element.setAttribute(name, value);
    element.append(...children.filter(Boolean));
    return element;
  }

  const CLOSING = { "(": ")", "[": "]", "{": "}" };

  // A value is `{ key, head, open, items }`, as in `key: Head(items)`. Any text gives some list of values.
  function parse(tokens) {
    const items = [];
    let item = { head: "" };
    for (const [token] of tokens) {
      if (")]}".includes(token)) break;
      if (token === ":") item = { key: plain(item), head: "" };
      else if (token === ",") item = (items.push(item), { head: "" });
      else if (Object.hasOwn(CLOSING, token)) item = { key: item.key, head: body(item, plain).join(""), open: token, items: parse(tokens) };
      else item.head += token.trim();
    }
    return item.head || item.open ? [...items, item] : items;
  }

  // The parts of a value. `version: Version { … }` says one word twice, so it loses the second.
  function body({ key, head, open, items }, show) {
    if (!open) return [head];
    const name = open === "{" && head.toLowerCase() === key ? "" : head;
    return [name + open, ...items.flatMap((item, index) => [index ? ", " : "", show(item, index)]), CLOSING[open]];
  }
  const plain = (value) => (value.key ? `${value.key}: ` : "") + body(value, plain).join("");

  // The item of `old` that this one has come from, if any.
  const earlier = (old, item, index) =>
    old.items.find((other) => (item.key ? other.key === item.key : plain(other) === plain(item))) ?? (item.key || old.open === "{" ? undefined : old.items[index]);

  function marked(value, old) {
    const key = value.key && make("span", { class: "play-key" }, `${value.key}: `);
    if (old && plain(old) === plain(value)) return make("span", {}, key, ...body(value, (item) => marked(item, item)));
    if (!old?.open || old.head !== value.head || !(old.items.length <= value.items?.length)) {
      const was = old && plain({ ...old, key: "" });
      return make("span", {}, key, was && make("del", { title: was }, was.length > 24 ? `${was.slice(0, 23)}…` : was), make("mark", {}, ...body(value, plain)));
    }
    return make("span", {}, key, ...body(value, (item, index) => marked(item, earlier(old, item, index))));
  }

  // The fields of a node, without the wrappers around them.
  function fields(text, names) {
    const named = text.replace(/NodeId\((\d+)\)/g, (all, index) => names[index] ?? all);
    let value = { open: "(", items: parse(named.matchAll(/"(?:[^"\\]|\\.)*"|[()[\]{},:]|[^()[\]{},:"]+/g)) };
    while (value.open === "(" && value.items.length === 1 && value.items[0].open) value = value.items[0];
    return value;
  }

  // The lines that show a node's memory and disk. `before` is the node one step earlier.
  function stateLines(node, before, names) {
    const old = fields(before.state ?? "", names);
    const memory = node.state === null ? [make("em", {}, "Its memory is gone.")] : fields(node.state, names).items.map((item, index) => marked(item, earlier(old, item, index)));
    const entry = (disk, key) => disk.find(([other]) => other === key);
    const disk = node.disk.map(([key, value, isSynced]) => {
      const text = value.replace(/"(\w+)":/g, "$1: ").replaceAll(",", ", ");
      const shown = entry(before.disk, key)?.[1] === value ? text : make("mark", {}, text);
      return make("span", {}, make("span", { class: "play-key" }, `${key}: `), shown, !isSynced && make("em", { class: "play-unsynced" }, " not synced"));
    });
    disk.push(...before.disk.filter(([key]) => !entry(node.disk, key)).map(([key]) => make("del", {}, key)));
    const lines = (parts) => parts.map((part) => make("div", { class: "play-field" }, part));
    return [...lines(memory), disk.length > 0 && make("div", { class: "play-disk" }, "on disk"), ...lines(disk)];
  }

  Object.assign(Faultline, { make, stateLines });
})();
