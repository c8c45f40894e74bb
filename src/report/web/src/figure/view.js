// What a figure shows: its panels for plot.js, and the sentences about its values and omissions.
import { count, counted, estimateText } from "../units.js";
import { grouped, shownAs, suitsLogarithm } from "./axes.js";
import { firstPlot, linesOf, valueName } from "./lines.js";

export const LINES_MAX = 28;
const DEFAULT_METRICS_MAX = 6;
const OUTSIDE = "outside an axis";
const PANEL_VALUES_MAX = 16;

/** The choices of viewOf() for an entry of `figures`, with defaults for all that it omits; or else { problem }. */
export function choicesOf(sweep, figure) {
  const parameter = (path) => sweep.parameters.find((axis) => axis.path === path);
  const source = (axis) => parameter(axis.parameter) ?? sweep.metrics.find(({ name }) => name === axis.metric);
  const absent = [figure.x, ...(figure.y ?? [])].find((axis) => axis && !source(axis));
  if (absent) return { problem: `the figure needs \`${absent.metric ?? absent.parameter}\`, which no run has as a single number` };
  if (!sweep.metrics.length || !sweep.parameters.length) return { problem: "a figure needs a parameter, and a run with a metric" };
  const [points, series, panels] = [figure.points ?? sweep.all, parameter(figure.series), parameter(figure.panels)];
  const free = sweep.parameters.filter((axis) =>
    axis !== series && axis !== panels && points.some((point) => axis.ranks[point] !== axis.ranks[points[0]]));
  const first = firstPlot(sweep, figure.along ? [parameter(figure.along)] : free.length ? free : sweep.parameters);
  const declared = (axis) => shownAs(source(axis), axis);
  const scaled = (axis) => ({ ...axis, bounded: true, log: axis.log ?? suitsLogarithm(axis, points) });
  const x = figure.x ? declared(figure.x) : figure.y ? first.along : first.x;
  const defaults = sweep.hasNamedMetrics && (figure.x || x.isParameter)
    ? sweep.metrics.filter(({ name }) => x.isParameter || name !== x.name) : [];
  const ys = figure.y?.map(declared) ?? (defaults.length ? defaults.slice(0, DEFAULT_METRICS_MAX) : [first.y]);
  return {
    points, series, panels, x: scaled(x), ys: ys.map(scaled), along: x.isParameter ? x : first.along,
    title: figure.title, columns: figure.columns, omittedMetrics: figure.y ? 0 : (sweep.hasNamedMetrics ? defaults : sweep.metrics).length - ys.length,
  };
}

function plottedPoint(sweep, point, x, y) {
  const { saturated, failed, incomplete, planned } = sweep.points[point];
  const describe = () => [
    sweep.parameters.map((axis) => `${axis.name} ${axis.texts[point]}`).join(", "),
    ...[x, y].filter((axis) => !axis.isParameter).map(({ title, estimates }) =>
      `${title}: ${estimateText(estimates[point])}, from ${counted(estimates[point].size, "value")}`),
  ].join("\n");
  return { x: x.estimates[point], y: y.estimates[point], saturated, failed, incomplete, planned, describe };
}

function meansSentence(drawn, x) {
  const sizes = drawn.flatMap((point) => (x.isParameter ? [point.y.size] : [point.x.size, point.y.size]));
  const [least, most] = [sizes.reduce((a, b) => Math.min(a, b), Infinity), sizes.reduce((a, b) => Math.max(a, b), 0)];
  const values = most > 0 && `${least < most ? `${count(least)} to ` : ""}${counted(most, "value")}`;
  return values && `Each point is the mean of ${values}${most > 1 ? ", with its 95% confidence interval" : ""}.`;
}

/**
 * A panel for each of the metrics `ys` and each value of the parameter `panels`. The axes have `log`, and may have `min`
 * and `max`. `hidden` lists the numbers of lines.
 */
export function viewOf(sweep, choices) {
  const { points, x, ys, along, panels, hidden = [], omittedMetrics } = choices;
  const { lines, tied } = linesOf(sweep, choices);
  const chosen = lines.filter(({ number }) => number < LINES_MAX && !hidden.includes(number));
  const panelOf = (point) => panels?.ranks[point];
  const parts = grouped(points, panelOf);
  const omitted = [];
  const omission = ({ estimates, log, min, max }, point) => {
    const { mean } = estimates[point];
    if (mean === null) return "without a value";
    return log && mean <= 0 ? "at or below zero on a logarithmic axis" : (mean < min || mean > max) && OUTSIDE;
  };
  const isDrawn = (point, y) => {
    const reason = omission(x, point) || omission(y, point);
    if (reason) omitted.push(reason);
    return !reason || (reason === OUTSIDE && !omission(x, point)); // its line runs up to the frame
  };
  const plots = ys.flatMap((y) => parts.slice(0, PANEL_VALUES_MAX).map(([first]) => ({
    y,
    title: panels && valueName(panels, first),
    lines: chosen.map((line) => ({
      ...line,
      points: line.points.filter((point) => panelOf(point) === panelOf(first) && isDrawn(point, y))
        .map((point) => plottedPoint(sweep, point, x, y)),
    })),
  })));
  const drawn = plots.flatMap((plot) => plot.lines).flatMap((line) => line.points);
  const omissions = [
    ...grouped(omitted, String).map((alike) => `Not drawn: ${counted(alike.length, "point")} ${alike[0]}.`),
    chosen.length < lines.length && `The plot shows ${chosen.length} of ${count(lines.length)} lines.`,
    parts.length > PANEL_VALUES_MAX && `The panels show ${PANEL_VALUES_MAX} of ${count(parts.length)} values of ${panels.label}.`,
    omittedMetrics > 0 && `Not drawn: ${counted(omittedMetrics, "further metric")}.`,
    drawn.some((point) => point.planned) && "Some runs of these points are not done yet.",
  ].filter(Boolean);
  const caption = [
    meansSentence(drawn, x),
    "Failed runs count if they have the metric.",
    drawn.some((point) => point.saturated) &&
      "At a saturated point the backlog kept growing in at least half of the runs, so its latency depends on their length.",
    tied.length > 0 && `Along with ${along.name}, the points differ in ${tied.join(", ")}.`,
    ...omissions,
  ].filter(Boolean).join(" ");
  const inRow = parts.length > 1 ? parts.length : plots.length;
  const columns = Math.min(choices.columns ?? (inRow === 4 ? 2 : Math.min(inRow, 3)), plots.length);
  return { title: choices.title, x, ys, panels: plots, columns, lines, chosen, drawn, omissions, caption };
}
