// What a figure shows: its table of values, which is its CSV file; the panels for plot.js, which are computed from that table;
// and the sentences about its values and omissions.
import { cut } from "../cut.js";
import { count, counted } from "../units.js";
import { exactly, grouped, shownAs, suitsLogarithm } from "./axes.js";
import { curveChoices, curveOmissions, faultsOf } from "./curves.js";
import { estimateColumns, hasMark, lettersOf, markKey, markedText, unmarkedNote, withMarks } from "./estimates.js";
import { cellAxis } from "./heat_map.js";
import { firstPlot, linesOf, parameterColumns, unordered, valueName } from "./lines.js";
import { barView } from "./point_bars.js";
import { referenceColumns, referenceLines } from "./references.js";

const LINES_MAX = 28;
const DEFAULT_METRICS_MAX = 6;
const OUTSIDE = "outside an axis";
const PANEL_VALUES_MAX = 16;

export const drawableLines = (lines) => cut(lines, LINES_MAX, "lines", "The CSV file has all.");

/** The metrics that a default figure draws as lines. Series get curves, and the parts of a latency get bars. */
export const numbersOf = (sweep) => sweep.metrics.filter((metric) => !metric.entry_of && !metric.part_of);

/** The metrics of a figure without `y`: all that the sweep file names. Its default metrics are too many for that. */
function defaultMetrics(sweep, numbers, x, first) {
  if (!sweep.hasNamedMetrics || (first && sweep.hasDefaultMetrics)) return [];
  const others = (numbers.length ? numbers : sweep.metrics).filter((metric) => metric !== first && (x.isParameter || metric.name !== x.name));
  return sweep.hasDefaultMetrics ? cut(others, DEFAULT_METRICS_MAX).shown : first ? [first, ...others] : others;
}

/** The number of metrics that are on none of the axes. A series counts as one, and so do the parts of a latency. */
const omittedCount = (sweep, numbers, axes) =>
  numbers.concat(sweep.series, sweep.stacks).filter(({ name }) => !axes.some((axis) => !axis.path && (axis.entry_of || axis.name) === name)).length;

/** The choices of viewOf() for an entry of `figures`, with defaults for all that it omits; or else { problem }. */
export function choicesOf(sweep, figure) {
  const parameter = (path) => sweep.parameters.find((axis) => axis.path === path);
  const source = (axis) => parameter(axis.parameter) ?? sweep.metrics.find(({ name }) => name === axis.metric);
  const seriesOf = (axis) => !source(axis) && sweep.series.find(({ name }) => name === axis.metric);
  const named = [figure.x, ...(figure.y ?? []), figure.colour].filter(Boolean);
  const points = (figure.points ?? sweep.all).filter((point) => !sweep.points[point].skipped);
  const [series, panels] = [parameter(figure.series), parameter(figure.panels)];
  const shared = { points, series, panels, title: figure.title, columns: figure.columns, marks: figure.marks };

  const numbers = numbersOf(sweep);
  if (figure.bars || (!named.length && !numbers.length && sweep.stacks.length > 0)) {
    const stack = figure.bars ? sweep.stacks.find(({ name }) => name === figure.bars.metric) : sweep.stacks[0];
    if (!stack) return { problem: `the figure needs \`${figure.bars.metric}\`, which no run has` };
    return { ...shared, stack: { ...stack, ...figure.bars }, omittedMetrics: figure.bars ? 0 : omittedCount(sweep, numbers, [stack]) };
  }

  if (named.length ? named.every(seriesOf) : sweep.series.length > 0 && !numbers.length) {
    const given = (axis) => ({ ...seriesOf(axis), ...axis });
    const histogram = !named.length && !sweep.series.some(({ isTime }) => isTime) && sweep.series.find(({ shape }) => shape === "histogram");
    const curves = curveChoices(sweep, figure.x ? given(figure.x) : histogram || undefined, figure.y?.map(given), points);
    if (!curves.ys.length) return { problem: "a timeline needs a second series as its `y`" };
    return { ...shared, ...curves, along: unordered(sweep, []), omittedMetrics: named.length ? 0 : omittedCount(sweep, numbers, [curves.x, ...curves.ys]) };
  }

  const absent = named.find((axis) => !source(axis));
  if (absent) return { problem: `the figure needs \`${absent.metric ?? absent.parameter}\`, which no run has as a single number` };
  if (!sweep.metrics.length || !sweep.parameters.length) return { problem: "a figure needs a parameter, and a run with a metric" };

  const declared = (axis) => shownAs(source(axis), axis);
  const scaled = (axis) => ({ ...axis, bounded: true, log: axis.log ?? suitsLogarithm(axis, points) });
  if (figure.colour) {
    const [x, y] = [figure.x, figure.y[0]].map((axis) => cellAxis(declared(axis), points));
    return { ...shared, kind: "heat map", x, ys: [y], colour: scaled(declared(figure.colour)), along: unordered(sweep, sweep.parameters) };
  }

  const free = sweep.parameters.filter((axis) =>
    axis !== series && axis !== panels && points.some((point) => axis.ranks[point] !== axis.ranks[points[0]]));
  const first = firstPlot(sweep, figure.along ? [parameter(figure.along)] : free.length ? free : sweep.parameters);
  const sampled = figure.x || figure.along ? [] : free.filter((axis) => axis.sampled);
  const x = figure.x ? declared(figure.x) : sampled[0] ?? (figure.y ? first.along : first.x);

  // A default metric needs no panel if nothing about it varies. A reference makes even such a metric worth one.
  const isConstant = ({ varies, references, estimates }) =>
    !varies && !references.length && estimates.every(({ mean, marks }) => mean !== null && marks === estimates[0].marks);
  const constant = sweep.hasDefaultMetrics && !figure.y && !numbers.every(isConstant) ? numbers.filter(isConstant) : [];
  const changing = numbers.filter((metric) => !constant.includes(metric));
  const defaults = defaultMetrics(sweep, changing, x, !figure.x && !x.isParameter && first.y);
  const ys = figure.y?.map(declared) ?? (defaults.length ? defaults : [first.y]);
  return {
    ...shared, x: scaled(x), furtherXs: sampled.slice(1).map(scaled), ys: ys.map(scaled), along: x.isParameter ? x : first.along,
    constant, omittedMetrics: figure.y || figure.hasFiguresBeside ? 0 : omittedCount(sweep, changing, [x, ...ys]),
  };
}

const metricsAmong = (axes) => axes.filter((axis) => axis && !axis.isParameter);

/** A point has a property for each of its marks, such as `saturated`. `shown` are its estimates, with only those marks. */
function plottedPoint(sweep, point, x, y, { colour, marks: keys }) {
  const metrics = metricsAmong([x, y, colour]);
  const describe = () => [
    sweep.parameters.map((axis) => `${axis.name} ${axis.texts[point]}`).join(", "),
    ...metrics.map(({ title, estimates }) => `${title}: ${markedText(estimates[point])}, from ${counted(estimates[point].size, "value")}`),
  ].join("\n");
  const shown = metrics.map(({ estimates }) => withMarks(sweep, estimates[point], keys));
  const plotted = { x: x.estimates[point], y: y.estimates[point], value: colour?.estimates[point], describe, shown };
  for (const letter of lettersOf(sweep, shown)) plotted[markKey(sweep, letter)] = true;
  return plotted;
}

const constantText = ({ label, unit, estimates: [{ mean, marks }] }) => `${label} (${markedText({ ...exactly(mean), marks }, unit)})`;

/** A row for each point, line by line, also of the lines that are not drawn. */
function pointTable(sweep, lines, metrics) {
  const columns = metrics.flatMap(({ title, estimates }) => estimateColumns(title, (point) => estimates[point]));
  return { rows: lines.flatMap((line) => line.points), columns: [...parameterColumns(sweep, (point) => point), ...columns, ...referenceColumns(metrics)] };
}

/** A row for each step or bucket of each curve, also of those that are not drawn. */
const curveTable = (curves, { x, panels }) => ({
  rows: curves.flatMap((curve) => curve.steps.map((step) => ({ curve, step }))),
  columns: [
    { name: "panel", value: ({ curve }) => panels && valueName(panels, curve.point) },
    { name: "line", value: ({ curve }) => curve.line.name },
    { name: x.title, value: ({ step }) => step.place },
    { name: "quantity", value: ({ curve }) => curve.y.title },
    ...estimateColumns("value", ({ step }) => step.value)],
});

/** The curve of each point for each of the `ys`. */
const curvesOf = (lines, { x, ys, stepsOf, cornersOf }) => ys.flatMap((y) => lines.flatMap((line) => line.points.map((point) => {
  const steps = stepsOf(x, y, point);
  return { y, line, point, steps, corners: cornersOf(steps, x, y).filter((corner) => !x.log || corner.x.mean > 0) };
})));

function meansSentence(drawn, { kind, x, ys, colour }) {
  const sizes = drawn.flatMap((point) => (point.value ? [point.value.size] : x.isParameter || kind ? [point.y.size] : [point.x.size, point.y.size]));
  const [least, most] = [sizes.reduce((a, b) => Math.min(a, b), Infinity), sizes.reduce((a, b) => Math.max(a, b), 0)];
  const isPooled = ({ summary }) => summary === "pooled";
  const values = most > 0 && `${least < most ? `${count(least)} to ` : ""}${counted(most, (colour ? [colour] : ys).some(isPooled) ? "run" : "value")}`;
  if (kind === "distribution") return values && `Each curve pools ${values} from all its runs, in buckets of up to 3.2%.`;
  const summary = grouped((colour ? [colour] : ys).map((y) => (isPooled(y) ? "pooled percentile" : y.median ? "median" : "mean")), String).map(([word]) => word).join(" or ");
  const hasInterval = !colour && most > 1 && (summary === "mean" || drawn.some(({ y }) => y.low < y.high));
  const interval = hasInterval ? `, with its 95% confidence interval${kind === "timeline" ? " as a band" : ""}` : "";
  return values && `Each ${colour ? "cell" : kind === "timeline" ? "step" : "point"} is the ${summary} of ${values}${interval}.`;
}

/** The rank correlation, if the panel shows exactly the points that it was computed from. */
function correlationTitle(sweep, { points, panels }, x, y) {
  const found = sweep.correlations.filter(({ metric, parameter }) => metric === y.name && parameter === x.path);
  return found.length === 1 && found[0].value !== null && !panels && points.length === sweep.all.length &&
    `rank correlation ${found[0].value.toFixed(2)}`;
}

/**
 * A panel for each of the metrics `ys`, each value of the parameter `panels`, and each of `x` and `furtherXs`. The axes have
 * `log`, and may have `min`, `max` and `target`. `hidden` lists the numbers of lines. With `stepsOf`, see curves.js, a line
 * is the curve of one point; with `colour`, it holds the cells of a heat map. With `stack`, see point_bars.js.
 */
export function viewOf(sweep, choices) {
  if (choices.stack) return barView(sweep, choices);
  const { points, x, furtherXs = [], ys, along, panels, hidden = [], constant = [], omittedMetrics, colour } = choices;
  const isCurves = Boolean(choices.stepsOf);
  const kind = choices.kind ?? (along.sampled ? "scatter" : "lines");
  const { lines, tied } = linesOf(sweep, choices);
  const curves = isCurves ? curvesOf(lines, choices) : [];
  const metrics = grouped(metricsAmong(colour ? [colour] : [x, ...ys]), ({ title }) => title).map(([metric]) => metric);
  const table = isCurves ? curveTable(curves, choices) : pointTable(sweep, lines, metrics);

  const drawable = drawableLines(lines);
  const chosen = drawable.shown.filter(({ number }) => !hidden.includes(number));
  const panelOf = (point) => panels?.ranks[point];
  const { shown: parts, notice: partsNotice } = cut(grouped(points, panelOf), PANEL_VALUES_MAX, `values of ${panels?.label}`);

  const [omitted, remarks] = [[], []];
  const notes = { omit: (reason) => omitted.push(reason), remark: (sentence) => remarks.push(sentence) };
  const omission = ({ estimates, log, min, max }, point) => {
    const { mean } = estimates[point];
    if (mean === null) return hasMark(estimates[point], "T") ? `with ${sweep.meanings.T}` : "without a value";
    return log && mean <= 0 ? "at or below zero on a logarithmic axis" : (mean < min || mean > max) && OUTSIDE;
  };
  const isDrawn = (point, across, y) => {
    const reason = colour ? omission({ ...colour, min: undefined, max: undefined }, point) : omission(across, point) || omission(y, point);
    if (reason) omitted.push(reason);
    return !reason || (reason === OUTSIDE && kind === "lines" && !omission(across, point)); // its line runs up to the frame
  };

  const pointsIn = (own, across, y) => (isCurves
    ? curves.find((curve) => curve.y === y && curve.point === own[0])?.corners ?? []
    : own.filter((point) => isDrawn(point, across, y)).map((point) => plottedPoint(sweep, point, across, y, choices)));
  // A point without a value keeps its place if parameters give that, and its line has a gap there.
  const gapsIn = (own, across, y) => own.filter((point) => !isCurves && across.isParameter && !omission(across, point) && (colour ?? y).estimates[point].mean === null)
    .map((point) => ({ x: across.estimates[point], y: colour && y.estimates[point], marks: (colour ?? y).estimates[point].marks }));
  const linesIn = (part) => chosen.map((line) => ({ ...line, points: line.points.filter((point) => panelOf(point) === panelOf(part[0])) }));
  const plots = ys.flatMap((y) => parts.flatMap((part) => [x, ...furtherXs].map((across) => ({
    x: across,
    y,
    title: panels ? valueName(panels, part[0]) : (kind === "scatter" && correlationTitle(sweep, choices, across, y)) || undefined,
    faults: faultsOf(sweep, part, across),
    lines: linesIn(part).map((line) => ({ ...line, points: pointsIn(line.points, across, y), gaps: gapsIn(line.points, across, y) })),
    references: isCurves || colour ? [] : referenceLines(sweep, linesIn(part), { x: across, y, along }, notes),
  }))));
  const drawn = plots.flatMap((plot) => plot.lines).flatMap((line) => line.points);

  const omissions = [
    ...grouped(omitted, String).map((alike) => `Not drawn: ${counted(alike.length, "point")} ${alike[0]}.`),
    ...((colour ?? x).references ?? []).filter(({ name }) => !plots.some((plot) => plot.references.some((drawn) => drawn.name === name)))
      .map(({ name }) => `Not drawn: the reference ${name}, because ${(colour ?? x).label} is not on a y axis.`),
    ...[x, ...ys, colour].filter((axis) => axis?.summary === "mean_of_percentiles").map(({ label }) => `${label} is the mean of each run's percentile, where its runs cannot be pooled.`),
    ...grouped(remarks, String).map(([sentence]) => sentence),
    drawable.notice,
    chosen.length < drawable.shown.length && `The plot shows ${chosen.length} of ${count(lines.length)} lines.`,
    partsNotice,
    omittedMetrics > 0 && `Not drawn: ${counted(omittedMetrics, "further metric")}.`,
    constant.length > 0 && `Not drawn, because they are equal at all points: ${constant.map(constantText).join(", ")}.`,
    points.some((point) => sweep.points[point].planned) && "Some runs of these points are not done yet.",
    ...curveOmissions(sweep, points, x, curves),
  ].filter(Boolean);

  const caption = [
    meansSentence(drawn, choices),
    kind === "lines" && plots.some(({ y, lines: own }) => y.log && own.some((line) => line.points.some((point) => point.y.low <= 0))) &&
      "An interval that ends in an arrow continues beyond the axis.",
    "Failed runs count if they have the metric.",
    x.isTime && "A run whose work has ended counts as 0 in later rates. If a run was cut off, the curve ends before its last step.",
    ...lettersOf(sweep, drawn.flatMap((point) => point.shown ?? [])).filter((letter) => letter !== "F")
      .map((letter) => `${sweep.meanings[letter].replace(/^./, (first) => first.toUpperCase())}.`),
    !isCurves && unmarkedNote(sweep, metrics.flatMap(({ estimates }) => points.map((point) => estimates[point])), choices.marks),
    tied.length > 0 && `Along with ${along.name}, the points differ in ${tied.join(", ")}.`,
    ...omissions,
  ].filter(Boolean).join(" ");

  const inRow = furtherXs.length ? furtherXs.length + 1 : parts.length > 1 ? parts.length : plots.length;
  const columns = Math.min(choices.columns ?? (inRow === 4 ? 2 : Math.min(inRow, 3)), plots.length);
  return { kind, isCurves, table, title: choices.title, x, xs: [x, ...furtherXs], ys, colour,
    panels: plots, columns, chosen, drawn, omissions, caption };
}
