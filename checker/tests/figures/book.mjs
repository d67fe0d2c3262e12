// @ts-check
/// <reference types="../../dev/book/browser/node_modules/@types/node" />
// The book's figures, and the pages that show them.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";

const PAGES = new URL("../../../book/src/", import.meta.url);
const pages = readdirSync(PAGES, { recursive: true, encoding: "utf8" })
  .filter((path) => path.endsWith(".md"))
  .map((path) => ({ path, text: readFileSync(new URL(path, PAGES), "utf8") }));

/** `FIGURES="clocks zab"` tests only those. */
export const NAMES = process.env.FIGURES?.split(" ") ?? readdirSync(new URL("figures", PAGES)).filter((name) => name !== "base");

/** @param {string} name */
export async function load(name) {
  /** @type {import("../../../book/src/figures/base/settings.mjs").Figure<any, any>} */
  const figure = (await import(new URL(`figures/${name}/figure.mjs`, PAGES).href)).default;
  const showing = pages.filter(({ text }) => text.includes(`\n\n{{#figure ${name}}}\n`));
  // A figure can also have a standalone page. Its lesson is the page in a chapter's folder.
  const page = showing.find(({ path }) => path.includes("/")) ?? showing[0];
  assert.ok(page, `no page shows the figure ${name}`);
  const run = (changes = {}) => figure.run({ ...figure.defaults, ...changes });
  return {
    figure,
    path: page.path.replace(/md$/, "html"),
    run,
    /** @param {string} label */
    preset: (label) => run(figure.presets?.[label] ?? assert.fail(`there is no preset "${label}"`)),
    answer: () => figure.question?.choices[figure.question.answer(run(figure.question.settings))],
    /** Pins the lesson to the model. @param {string} words */
    quoted: (words) => assert.ok(page.text.replace(/\s+/g, " ").includes(words.replace(/\s/g, " ")), `${page.path} does not say "${words}"`),
  };
}

/** @param {number} actual @param {number} expected @param {number} tolerance as a share of `expected` */
export function near(actual, expected, tolerance) {
  assert.ok(Math.abs(actual - expected) <= Math.abs(expected) * tolerance, `${actual} is not near ${expected}`);
}
