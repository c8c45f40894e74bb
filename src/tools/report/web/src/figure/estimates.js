// An estimate is { size, mean, half, low, high, hasInterval, marks }. Its `marks` are the console's, such as `F3 IS`
// (src/tools/sweep/statistics/estimate_marks.hpp). Each view writes an estimate through this module, so none can lose them.
import { estimateText } from "../units.js";

/** Reads an estimate of report_sweep_data.cpp, in a unit of size `factor`. */
export function estimateOf([size, mean, half, marks, low, high], factor) {
  const scaled = (value) => (value === null ? null : value / factor);
  return {
    size, mean: scaled(mean), half: scaled(half), low: scaled(low ?? mean - half), high: scaled(high ?? mean + half),
    hasInterval: half !== null || low !== undefined, marks };
}

export const hasMark = ({ marks }, letter) => marks.indexOf(letter) >= 0;

/** The letters that any of the estimates has, in alphabetical order. */
export const lettersOf = ({ meanings }, estimates) => Object.keys(meanings).filter((letter) => estimates.some((estimate) => hasMark(estimate, letter)));

/** Such as `not counted`. */
export const markName = ({ meanings }, letter) => meanings[letter].split(":")[0];

/** The name of a mark among a figure's `marks`. */
export const markKey = (sweep, letter) => markName(sweep, letter).replace(" ", "_");

/** A line for each mark of the estimates. */
export const markLegend = (sweep, estimates) => lettersOf(sweep, estimates).map((letter) => `${letter} = ${sweep.meanings[letter]}.`);

/** The marks of a value that is computed from estimates of several points. */
export function joinedMarks(sweep, estimates) {
  const failed = estimates.reduce((sum, { marks }) => sum + Number(marks.match(/\d+/) ?? 0), 0);
  return `${failed > 0 ? `F${failed} ` : ""}${lettersOf(sweep, estimates).join("").replace("F", "")}`.trim();
}

/** Leaves an estimate only the marks whose `keys` a figure lists. A figure without that list has all. */
export const withMarks = (sweep, estimate, keys) =>
  ({ ...estimate, marks: estimate.marks.replace(/[A-Z]\d* ?/g, (mark) => (!keys || keys.includes(markKey(sweep, mark[0])) ? mark : "")).trim() });

/** Names the marks of the estimates that a figure's `keys` leave out. */
export function unmarkedNote(sweep, estimates, keys) {
  const letters = lettersOf(sweep, estimates).filter((letter) => keys && letter !== "T" && !keys.includes(markKey(sweep, letter)));
  return letters.length > 0 && `Not marked: ${letters.map((letter) => markName(sweep, letter)).join(", ")}.`;
}

/** The estimate with its interval and its marks. A `unit` stands before the marks. */
export const markedText = (estimate, unit = "") =>
  `${estimateText(estimate)}${/^(%|1\/|$)/.test(unit) ? unit.replace(/^1/, "") : ` ${unit}`} ${estimate.marks}`.trim();

/** The columns of table.js for `estimateAt(row)`: one cell on the page, and all its parts in the CSV file. */
export function estimateColumns(title, estimateAt, show = (row) => markedText(estimateAt(row))) {
  const inCsv = (words, valueOf) => ({ name: `${title}, ${words}`, value: (row) => valueOf(estimateAt(row)), onlyInCsv: true });
  return [
    { name: title, value: (row) => estimateAt(row).mean, show },
    inCsv("half-width of the 95% confidence interval", ({ half }) => half),
    ...["low", "high"].map((end) => inCsv(end, (estimate) => (estimate.hasInterval ? estimate[end] : null))),
    inCsv("number of values", ({ size }) => size),
    inCsv("marks", ({ marks }) => marks),
  ];
}
