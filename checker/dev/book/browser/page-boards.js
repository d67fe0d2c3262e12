// @ts-check
// Finds the boards in the book's Markdown, and starts their games without a browser.
import { readFileSync, readdirSync } from "node:fs";
import "../../../../book/theme/play/game.js";
import "../../../../book/theme/play/moves.js";
import "../../../../book/theme/play/stages.js";

const { StagedGame, compile, suiteIn } = /** @type {any} */ (globalThis).Faultline;
const PAGES = new URL("../../../../book/src/", import.meta.url);
const BOARD = /^\{\{#play ([\w-]+)\/(\w+)([^"}]*).*\s*(?:<ol class="play-stages"([^]*?)<\/ol>)?/gm;

/** @param {string} tag */
const dataOf = (tag) => Object.fromEntries([...tag.matchAll(/data-(\w+)=(["'])([^]*?)\2/g)].map(([, key, , value]) => [key, value]));

/** @param {string} file */
function boardsOf(file) {
  const url = new URL(file, PAGES);
  const text = readFileSync(url, "utf8").replace(/\{\{#include (\S*stages\.md)\}\}/g, (_, path) => readFileSync(new URL(path, url), "utf8"));

  return [...text.matchAll(BOARD)].map(([, exercise, scenario, words, list = ""]) => {
    const [bug, seed, recording] = ["wrong", "seed", "recording"].map((key) => words.match(` ${key}=(\\S+)`)?.[1]);
    const [settings, ...stages] = list.split("<li").map(dataOf);
    const planFile = new URL(`../traces/${exercise}/${scenario}--${bug}${seed ? `--seed-${seed}` : ""}.plan`, PAGES);

    async function start() {
      const module = await compile(new Response(readFileSync(new URL(`designs/${exercise}.wasmz`, PAGES))));
      const game = await StagedGame.of(suiteIn(module, `${scenario}__${bug ?? "solution"}`.replaceAll("-", "_")));
      await game.prepare(settings, stages);
      return game;
    }

    return {
      page: file.replace(/\.md$/, ""),
      bug,
      stages,
      isOpen: words.split(" ").includes("open"),
      answer: settings.answer,
      plan: bug && !recording ? readFileSync(planFile, "utf8") : undefined,
      start,
    };
  });
}

export const BOARDS = readdirSync(PAGES, { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".md"))
  .flatMap(boardsOf);
