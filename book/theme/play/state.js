// Shows the `Debug` text of a node, one field per line, and marks what a step has changed.
(() => {
  "use strict";

  const SVG = ["svg", "path", "circle", "g", "text", "title"];

  // Attributes that begin with `on` are listeners. Attributes and children that are false or missing are left out.
  function make(tag, attributes = {}, ...children) {
    const element = SVG.includes(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
    for (const [name, value] of Object.entries(attributes))
      if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
      else if (value || value === 0) element.setAttribute(name, value);
    element.append(...children.filter(Boolean));
    return element;
  }

  const COLUMNS = 28;
  const LONGEST_STRING = 80;
  const CLOSING = { "(": ")", "[": "]", "{": "}" };

  // A value is `{ key, head, open, items }`, as in `key: Head(items)`. Any text gives some list of values.
  function parse(tokens) {
    const items = [];
    let item = { head: "" };
    for (const [token] of tokens) {
      if (")]}".includes(token)) break;
      if (token === ":") item = { key: plain(item), head: "" };
      else if (token === ",") item = (items.push(item), { head: "" });
      else if (Object.hasOwn(CLOSING, token))
        item = { key: item.key, head: body(item, plain).join(""), open: token, items: parse(tokens) };
      else item.head += token.trim();
    }
    // The handle of a client's call says nothing to a reader.
    return (item.head || item.open ? [...items, item] : items).filter(({ key, head }) => key !== "call" || head !== "Call");
  }

  // `version: Version { … }` says one word twice, so it loses the second.
  const nameOf = ({ key, head, open }) => (open === "{" && head.toLowerCase() === key ? "" : head);

  // The parts of a value, without its key.
  function body(value, show) {
    const { head, open, items } = value;
    if (!open) return [head];
    return [nameOf(value) + open, ...items.flatMap((item, index) => [index ? ", " : "", show(item, index)]), CLOSING[open]];
  }
  const plain = (value) => (value.key ? `${value.key}: ` : "") + body(value, plain).join("");

  // The item of `old` that this one has come from, if any.
  const earlier = (old, item, index) =>
    old.items.find((other) => (item.key ? other.key === item.key : plain(other) === plain(item))) ??
    (item.key || old.open === "{" ? undefined : old.items[index]);

  function marked(value, old) {
    const key = value.key && make("span", { class: "play-key" }, `${value.key}: `);
    if (old && plain(old) === plain(value)) return make("span", {}, key, ...body(value, (item) => marked(item, item)));
    if (!old?.open || old.head !== value.head || !(old.items.length <= value.items?.length)) {
      const was = old && plain({ ...old, key: "" });
      return make(
        "span",
        {},
        key,
        was && make("del", { title: was }, was.length > 24 ? `${was.slice(0, 23)}…` : was),
        make("mark", {}, ...body(value, plain)),
      );
    }
    return make("span", {}, key, ...body(value, (item, index) => marked(item, earlier(old, item, index))));
  }

  // One large value would hide all other fields.
  const shortened = (text) =>
    text.replace(/"((?:[^"\\]|\\.)*)"/g, (all, inside) => {
      const characters = inside.match(/\\?./gsu) ?? [];
      return characters.length > LONGEST_STRING ? `"${characters.slice(0, COLUMNS).join("")}…"` : all;
    });

  function values(text, names) {
    const named = shortened(text).replace(/NodeId\((\d+)\)/g, (all, index) => names[index] ?? all);
    return parse(named.matchAll(/"(?:[^"\\]|\\.)*"|[()[\]{},:]|[^()[\]{},:"]+/g));
  }

  // Only the first field with each of these keys, even inside another field, but not in a map or list. Without keys, all fields.
  function pick(items, keys) {
    const inner = ({ key = "", open, items = [] }) => (keys.includes(key) || open === "[" || /[^a-z_]/.test(key) ? [] : items);
    const below = (items) => (items.length ? [...items, ...below(items.flatMap(inner))] : []);
    return keys?.flatMap((key) => below(items).find((item) => item.key === key) ?? []) ?? items;
  }

  // The fields of a node, without the wrappers around them.
  function fields(text, names, keys) {
    let value = { open: "(", items: values(text, names) };
    while (value.open === "(" && value.items.length === 1 && value.items[0].open) value = value.items[0];
    return { ...value, items: pick(value.items, keys) };
  }

  const line = (...parts) => make("div", { class: "play-field" }, ...parts);

  // A field that is too long for one line has one for each of its parts.
  function field(value, old) {
    const isLong = plain(value).length > COLUMNS && value.items?.some(({ key, open }) => key || open);
    if (!isLong || !value.key) return line(marked(value, old));
    const title = make("span", { class: "play-key" }, `${value.key}: ${nameOf(value)}`);
    const lines = value.items.map((item, index) => field(item, old?.items && earlier(old, item, index)));
    return line(old?.items?.length > value.items.length ? make("mark", {}, title) : title, ...lines);
  }

  // The name of a message, and its fields with their names.
  function messageParts({ contents, label }, names, keys) {
    const [message] = values(contents, names);
    if (!message?.open) return [make("b", {}, contents)];
    // If all messages share a wrapper, the label begins with the name of what is inside.
    const inner = message.items.find(({ head }) => head === label.match(/\w*/)[0] && head !== message.head);
    const items = message.items.flatMap((item) => (item === inner ? (item.items ?? []) : item));
    return [
      make("b", {}, (inner ?? message).head),
      " ",
      ...body({ ...message, items: pick(items, items.some(({ key }) => key) ? keys : undefined) }, (item) => marked(item, item)).slice(1, -1),
    ];
  }

  // The lines that show a node's memory and disk. `before` is the node one step earlier.
  function stateLines(node, before, names, keys) {
    const old = fields(before.state ?? "", names, keys);
    const memory =
      node.state === null
        ? [make("em", {}, "Its memory is gone.")]
        : fields(node.state, names, keys).items.map((item, index) => field(item, earlier(old, item, index)));
    const entry = (disk, key) => disk.find(([other]) => other === key);
    const disk = node.disk.map(([key, value, isSynced]) => {
      const text = shortened(value).replace(/"(\w+)":/g, "$1: ").replaceAll(",", ", ");
      const shown = entry(before.disk, key)?.[1] === value ? text : make("mark", {}, text);
      return make(
        "span",
        {},
        make("span", { class: "play-key" }, `${key}: `),
        shown,
        !isSynced && make("em", { class: "play-unsynced" }, " not synced"),
      );
    });
    disk.push(...before.disk.filter(([key]) => !entry(node.disk, key)).map(([key]) => make("del", {}, key)));
    return [...memory, disk.length > 0 && make("div", { class: "play-disk" }, "on disk"), ...disk.map((entry) => line(entry))];
  }

  // A check explains a wrong answer with a table of calls and times. On a board, the reader has just made those calls.
  function retold(text) {
    const rows = [...text.matchAll(/^ +(✗?) .* – .* {2}(.*?) → (\S+) {2}(.*) → (.*)$/gm)];
    const expected = text.match(/^Expected (.*?)(?: for the call marked ✗)?\.$/m);
    // Nor does it help to say twice when something happened.
    if (!rows.length) return text.replace(/( at [\d.]+ m?s)\b(.*)\1/, "$2");
    if (!expected || / (earlier|more) …/.test(text)) return text;
    const lines = rows.map(([, isWrong, caller, node, request, answer]) => {
      const call = caller === "the check" ? `a final ${request}` : request;
      if (answer === "no answer") return `${node} does not answer ${call}.`;
      return `${node} answers ${call} with ${answer}${isWrong && `, but a single machine would answer ${expected[1]}`}.`;
    });
    return lines.join("\n");
  }

  Object.assign(Faultline, { make, messageParts, plain, retold, stateLines, values });
})();
