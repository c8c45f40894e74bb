// A sweep's figure of the parts of a latency: one stacked bar for each point.
import { cut } from "../cut.js";
import { counted } from "../units.js";
import { estimateOf, markLegend, unmarkedNote, withMarks } from "./estimates.js";
import { PARTS, currentPartKey } from "./latency_parts.js";
import { parameterColumns, pointName, varyingAmong } from "./lines.js";

const BARS_MAX = 60;

/** The view that plot.js draws for the choices of view.js with a `stack` of axes.js. A bar has no marker, so it gets the console's letters. */
export function barView(sweep, { stack, points, title, columns, marks: keys, omittedMetrics }) {
  // A point without a value keeps its row, with no parts.
  const rows = points.map((point) => {
    const { size, marks } = estimateOf(stack.parts[0].estimates[point], stack.factor);
    const parts = {};
    if (size > 0) for (const { part, estimates } of stack.parts) parts[currentPartKey(part)] = estimates[point][1] / stack.factor;
    return { point, parts, size, marks };
  });
  const table = { rows, columns: [
    ...parameterColumns(sweep, (row) => row.point),
    ...PARTS.map(({ key }) => ({ name: `${key} [${stack.unit}]`, value: (row) => row.parts[key] })),
    { name: "number of values", value: (row) => row.size },
    { name: "marks", value: (row) => row.marks }] };

  const varying = varyingAmong(sweep, points);
  const { shown, notice } = cut(rows, BARS_MAX, "points", "Select others with `where`.");
  const bars = shown.map((row) => ({ ...withMarks(sweep, row, keys), label: pointName(varying, row.point) }));

  const empty = shown.filter(({ size }) => size === 0).length;
  const omissions = [
    empty > 0 && `Not drawn: ${counted(empty, "point")} without a value.`,
    notice,
    omittedMetrics > 0 && `Not drawn: ${counted(omittedMetrics, "further metric")}.`,
    points.some((point) => sweep.points[point].planned) && "Some runs of these points are not done yet.",
  ].filter(Boolean);
  const caption = ["Each part is its mean over the runs of the point. The parts cover only completed work.", unmarkedNote(sweep, shown, keys), ...omissions]
    .filter(Boolean).join(" ");
  return { table, bars, label: stack.label, unit: stack.unit, notes: markLegend(sweep, bars), title, columns, omissions, caption };
}
