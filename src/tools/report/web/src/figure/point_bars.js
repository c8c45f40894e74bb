// A sweep's figure of the parts of a latency: one stacked bar for each point.
import { count, counted } from "../units.js";
import { MARKS, lacksValues } from "./axes.js";
import { pointName, varyingAmong } from "./lines.js";

const BARS_MAX = 60;
/** A bar has no marker, so it gets the letters of the console's table. */
const LETTERS = {
  failed: ["F", "failed runs"], incomplete: ["I", "incomplete"], missing: ["M", "missing values"], saturated: ["S", "saturated"] };

/** The view that plot.js draws for the choices of view.js with a `stack` of axes.js. */
export function barView(sweep, { stack, points, title, columns, marks = MARKS, omittedMetrics }) {
  const sizeAt = (point) => stack.parts[0].estimates[point][0];
  const shown = points.slice(0, BARS_MAX);
  const has = (point, mark) => (mark === "missing" ? lacksValues(sweep.points[point], { size: sizeAt(point) }) : sweep.points[point][mark]);
  const present = Object.keys(LETTERS).filter((mark) => shown.some((point) => has(point, mark)));
  const marked = present.filter((mark) => marks.includes(mark));

  // A point without a value keeps its row, with no parts.
  const varying = varyingAmong(sweep, points);
  const allBars = points.map((point) => {
    const parts = {};
    if (sizeAt(point) > 0) for (const { part, estimates } of stack.parts) parts[part] = estimates[point][1] / stack.factor;
    const remark = marked.filter((mark) => has(point, mark)).map((mark) => LETTERS[mark][0]).join("");
    return { label: pointName(varying, point), parts, remark, point, size: sizeAt(point) };
  });

  const empty = shown.filter((point) => sizeAt(point) === 0).length;
  const omissions = [
    empty > 0 && `Not drawn: ${counted(empty, "point")} without a value.`,
    shown.length < points.length && `The bars show ${BARS_MAX} of ${count(points.length)} points; select others with \`where\`.`,
    omittedMetrics > 0 && `Not drawn: ${counted(omittedMetrics, "further metric")}.`,
    points.some((point) => sweep.points[point].planned) && "Some runs of these points are not done yet.",
  ].filter(Boolean);
  const caption = [
    "Each part is its mean over the runs of the point. The parts cover only completed work.",
    marked.length < present.length && `Not marked: ${present.filter((mark) => !marked.includes(mark)).map((mark) => LETTERS[mark][1]).join(", ")}.`,
    ...omissions,
  ].filter(Boolean).join(" ");

  const notes = marked.length > 0 ? [marked.map((mark) => LETTERS[mark].join(": ")).join(", ")] : [];
  return { bars: allBars.slice(0, BARS_MAX), allBars, label: stack.label, unit: stack.unit, notes, title, columns, omissions, caption };
}
