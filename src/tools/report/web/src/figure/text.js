// Measures, wraps and places the text of a drawing.
import { node } from "./markup.js";
import { tenths } from "./scale.js";

export const ROW = 15; // the height of a line of text

export const largest = (numbers) => numbers.reduce((a, b) => Math.max(a, b), 0);
export const text = (x, y, words, more) => node("text", { x: tenths(x), y: tenths(y), ...more }, words);
export const textRows = (x, y, rows) => rows.map((row, i) => text(x, y + i * ROW, row, { "text-anchor": "middle" }));

/** An upper estimate, because no font is at hand. */
export function widthOf(words) {
  const occurrences = (pattern) => (words.match(pattern) ?? []).length;
  return 7.2 * words.length - 3 * occurrences(/[ijltfr.,:;()[\] -]/g) + 2 * occurrences(/[A-Zmw%]/g) + 5 * occurrences(/[\u2e80-\ud7ff]/g);
}

/** Breaks a text into rows, after spaces or else within a path. */
export function wrapped(words, width) {
  const rows = [];
  const pieces = (words.match(/\S+\s*/g) ?? []).flatMap((word) => (widthOf(word) > width ? word.match(/[^._/]*[._/]|[^._/]+/g) : [word]));
  for (const piece of pieces) {
    if (rows.length > 0 && widthOf(rows[rows.length - 1] + piece.trim()) <= width) rows[rows.length - 1] += piece;
    else rows.push(piece);
  }
  return rows.map((row) => row.trim());
}

/**
 * A legend whose entries flow in centred rows below `top`. An entry is [name, width of its symbol, symbol], and `symbol` draws
 * around a place. Returns the `element` and its `bottom`.
 */
export function legendRows(entries, top, width) {
  const rows = [];
  for (const [name, size, symbol] of entries) {
    const words = wrapped(name, width - size - 18);
    const room = size + 18 + largest(words.map(widthOf));
    if (!rows.length || rows[rows.length - 1].width + room > width) rows.push({ width: 0, entries: [] });
    const row = rows[rows.length - 1];
    row.entries.push({ at: row.width, size, symbol, words });
    row.width += room;
  }

  let bottom = top;
  const elements = rows.map((row) => {
    const [left, y] = [(width - row.width) / 2 + 8, bottom + ROW];
    bottom += ROW * largest(row.entries.map(({ words }) => words.length)) + 3;
    return row.entries.map(({ at, size, symbol, words }) =>
      [symbol(`${tenths(left + at + size / 2)} ${y - 4}`), words.map((part, i) => text(left + at + size + 5, y + i * ROW, part))]);
  });
  return { element: node("g", { class: "plot-legend" }, elements), bottom };
}
