// The labelled lines with which a plot over time marks the start of each fault. The labels stand above the plot.
import { svg } from "./dom.js";

export const NO_FAULTS = { spans: [], starts: [] };
export const MARK_FONT_SIZE = 11;
const [ROWS_MAX, ROW, GAP, CHARACTER_WIDTH] = [4, 14, 4, 6.2];

/** The faults of fault_intervals.js in another unit of time. */
export const converted = ({ spans, starts }, convert) => ({
  spans: spans.map((span) => span.map(convert)),
  starts: starts.map((start) => ({ ...start, time: convert(start.time) })),
});

/**
 * Lays out the starts that `across` puts between `left` and `right`. A mark has its `x`, and the `rise` of its line above the plot.
 * Its `label` begins at `labelX`; if that finds no room in `heightMax`, it is "…". `height` is the room that all labels take.
 */
export function faultMarks(starts, across, [left, right], heightMax = ROWS_MAX * ROW) {
  const rows = []; // from the top: where the last label of each ends
  const marks = [];
  for (const { time, label } of starts) {
    const x = Math.round(across(time));
    if (x < left || x > right || marks.some((mark) => mark.x === x && mark.label === label)) continue;

    const width = label.length * CHARACTER_WIDTH;
    const labelX = x + GAP + width <= right ? x + GAP : Math.max(x - GAP - width, 0);
    const free = [...rows, -Infinity].findIndex((end) => end + GAP < Math.min(x, labelX));
    const hasRoom = (free + 1) * ROW <= heightMax;
    if (hasRoom) rows[free] = Math.max(x, labelX + width);
    marks.push(hasRoom ? { x, label, labelX, row: free } : { x, label: "…", labelX: x + GAP });
  }

  const height = rows.length * ROW;
  return { height, marks: marks.map((mark) => ({ ...mark, rise: mark.row === undefined ? 0 : height - mark.row * ROW })) };
}

/** The baseline of a mark's label in a plot that begins at `top`. */
export const labelY = ({ rise }, top) => top - rise + MARK_FONT_SIZE - 1;

export const markElements = (marks, top, bottom) => marks.map((mark) => svg("g", { class: "fault-start" },
  svg("line", { x1: mark.x, x2: mark.x, y1: top - mark.rise, y2: bottom, stroke: "#b3261e" }),
  svg("text", { x: mark.labelX, y: labelY(mark, top), "font-size": MARK_FONT_SIZE }, mark.label)));
