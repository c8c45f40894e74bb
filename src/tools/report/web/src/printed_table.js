// A table for paper, where it cannot scroll. A wide one is split into parts, each of which repeats the columns that name a row.
import { h } from "./dom.js";

/** In characters of the font that style.css gives these tables. An A4 page with the usual margins holds a few more. */
const [PAGE_WIDTH, PADDING, WORD_MAX, TEXT_MAX] = [92, 2, 26, 24];

/** A number stays on one line. A text breaks between its words, but a long one needs some room. */
function leastWidth({ name, cells, alignment }) {
  const longest = (texts) => texts.reduce((most, text) => Math.max(most, text.length), 0);
  const texts = cells.map((cell) => cell.textContent);
  const word = Math.min(longest([name, ...texts].flatMap((text) => text.split(/\s/))), WORD_MAX);
  return Math.max(word, Math.min(longest(texts), alignment ? WORD_MAX : TEXT_MAX));
}

/** The letters of a title can be wider than the `ch` of its column, so it keeps its words whole unless one is very long. */
const headClass = (name, alignment) => `${alignment ?? ""} ${name.split(/\s/).every((word) => word.length <= WORD_MAX) ? "whole-words" : ""}`;

/** `columns` are { name, alignment, isKey, cells }, with a `td` for each row. Without a key, the first column is repeated. */
export function printedTables(given) {
  const columns = given.map((column) => ({ ...column, width: leastWidth(column) }));
  const room = (some) => some.reduce((sum, { width }) => sum + width + PADDING, 0);
  const keys = columns.filter((column) => column.isKey);
  const repeated = keys.length > 0 && room(keys) <= PAGE_WIDTH / 2 ? keys : columns.slice(0, 1);

  const parts = [[]];
  for (const column of columns) {
    if (room([...parts.at(-1), column]) > PAGE_WIDTH) parts.push(repeated.filter((key) => columns.indexOf(key) < columns.indexOf(column)));
    parts.at(-1).push(column);
  }

  // Paper has no way to unfold a cell.
  for (const { cells } of columns) for (const cell of cells) for (const fold of cell.querySelectorAll("details")) fold.open = true;
  return parts.map((part) => h("div", { class: "table" }, h("table", {},
    h("thead", {}, h("tr", {}, part.map(({ name, alignment, width }) => h("th", { class: headClass(name, alignment), style: `min-width: ${width}ch` }, name)))),
    h("tbody", {}, part[0].cells.map((_, row) => h("tr", {}, part.map(({ cells }) => cells[row].cloneNode(true))))))));
}
