// The parts of a latency as stacked bars, for the pages of runs and for the figures of sweeps.
import { duration, groupedTickLabel, quantity, rounded, ticks } from "../units.js";
import { node } from "./markup.js";
import { ROW, largest, legendRows, text, textRows, widthOf, wrapped } from "./text.js";
import { tenths } from "./scale.js";

/** The keys of `waits` in their order in a bar, each with its number in the palette. A part has the same colour everywhere. */
export const PARTS = [
  ["travel", 0], ["link", 7], ["fault_delay", 10], ["tcp", 9], ["handling", 2], ["stopped", 11],
  ["computation", 8], ["transfer", 5], ["disk", 4], ["execution", 12], ["timer", 1], ["waiting", 3], ["earlier_work", 6],
].map(([key, colour]) => ({ key, colour, name: key.replace("_", " ") }));

/** The results and sweeps of the releases up to 0.15.0 have another key for `waiting`. */
export const currentPartKey = (stored) => (stored === "later_work" ? "waiting" : stored);

const [BAR, GAP] = [22, 8];
const LABELS_SHARE_MAX = 0.35; // of the width
const VISIBLE_SHARE_LEAST = 0.001; // of the longest bar; a smaller part needs no entry in the legend

export const totalOf = (parts) => PARTS.reduce((sum, { key }) => sum + (parts[key] ?? 0), 0);

/** The rows of the CSV file of stacked bars. */
export const barRows = ({ bars, unit }) =>
  [["bar", ...PARTS.map(({ key }) => `${key} [${unit}]`)], ...bars.map(({ label, parts }) => [label, ...PARTS.map(({ key }) => parts[key])])];

/** A bar that is far shorter than the longest takes a smaller unit of time. */
function totalText(parts, unit) {
  if (!Object.keys(parts).length) return "no value";
  const total = totalOf(parts);
  const isSmallTime = total > 0 && total < 1 && ["µs", "ms", "s", "h"].includes(unit);
  return isSmallTime ? duration(total * quantity(`1${unit.replace("µ", "u")}`)) : `${rounded(total, 4)} ${unit}`;
}

/** A segment for each part. Its label is the longest that fits: the name with the share, the share, or nothing. */
function segmentsOf({ parts }, top, across, unit, colours) {
  const total = totalOf(parts);
  let before = 0;
  return PARTS.filter(({ key }) => parts[key] > 0).map(({ key, name, colour }) => {
    const [left, right] = [across(before), across(before + parts[key])];
    before += parts[key];
    const share = `${Math.round((100 * parts[key]) / total)}%`;
    const label = [`${name} ${share}`, share].find((words) => widthOf(words) + 4 <= right - left);
    return [
      node("rect", { class: "part", x: left, y: top, width: tenths(right - left), height: BAR, fill: colours.palette[colour] },
        node("title", {}, `${name}: ${rounded(parts[key], 4)} ${unit}, ${share}`)),
      label && text((left + right) / 2, top + 15, label, { "text-anchor": "middle", "pointer-events": "none", style: `fill: ${colours.paper}` }),
    ];
  });
}

/**
 * Draws `bars`, which are { label, parts, marks? }, on one axis. `parts` has a value in `unit` for each key of PARTS, or no key.
 * `marks` follow the total. `notes` are lines below the legend. Returns the `elements` and their `height`.
 */
export function stackedBars({ bars, label, unit, notes = [] }, width, colours) {
  const labels = bars.map((bar) => wrapped(bar.label, LABELS_SHARE_MAX * width));
  const totals = bars.map(({ parts, marks }) => `${totalText(parts, unit)}${marks ? ` ${marks}` : ""}`);
  const left = Math.ceil(largest(labels.map((rows) => largest(rows.map(widthOf))))) + 14;
  const right = width - Math.ceil(largest(totals.map(widthOf))) - 10;
  const longest = largest(bars.map(({ parts }) => totalOf(parts))) || 1;
  const across = (value) => tenths(left + (value / longest) * (right - left));

  let bottom = GAP / 2;
  const rows = bars.map((bar, i) => {
    const height = Math.max(BAR, ROW * labels[i].length) + GAP;
    const middle = bottom + height / 2;
    bottom += height;
    return node("g", { class: "stack" },
      labels[i].map((row, j) => text(left - 6, middle + 4 + ROW * (j - (labels[i].length - 1) / 2), row, { "text-anchor": "end" })),
      segmentsOf(bar, middle - BAR / 2, across, unit, colours),
      text(across(totalOf(bar.parts)) + 5, middle + 4, totals[i]));
  });

  const axis = node("g", { class: "x-axis" }, ticks(0, longest, Math.min(8, (right - left) / 60)).map((value) => [
    node("line", { x1: across(value), x2: across(value), y1: GAP / 2, y2: bottom + 4, stroke: colours.grid }),
    text(across(value), bottom + 16, groupedTickLabel(value), { "text-anchor": "middle" })]));
  const title = text((left + right) / 2, bottom + 32, `${label} [${unit}]`, { "text-anchor": "middle" });

  const square = (fill) => (at) => node("path", { d: `M${at}m-5-5h10v10h-10z`, fill });
  const used = PARTS.filter(({ key }) => bars.some(({ parts }) => parts[key] > VISIBLE_SHARE_LEAST * longest));
  const legend = legendRows(used.map(({ name, colour }) => [name, 10, square(colours.palette[colour])]), bottom + 36, width);
  const lines = notes.flatMap((note) => wrapped(note.replace(/`/g, ""), width - 12));
  return {
    elements: [axis, rows, title, legend.element, textRows(width / 2, legend.bottom + ROW, lines)],
    height: legend.bottom + ROW * lines.length + 4,
  };
}
