// The report of a sweep: its figure, its problems, and a row for each point.
import { commandColumns } from "./command.js";
import { h, section } from "./dom.js";
import { UNSET, axesOf, exactly, metricAxis } from "./figure/axes.js";
import { estimateColumns } from "./figure/estimates.js";
import { firstPlot, parameterColumns } from "./figure/lines.js";
import { referenceColumns } from "./figure/references.js";
import { numbersOf } from "./figure/view.js";
import { declaredFigure, figureSection, rankingFigure } from "./sweep_figure.js";
import { problemSections } from "./sweep_problems.js";
import { differenceSection, legendOfMarks, resultSentence } from "./sweep_result.js";
import { table } from "./table.js";
import { estimateText } from "./units.js";

function sweepOf(about) {
  const { columns, points } = about;
  const seeds = new TextDecoder().decode(columns.seeds).split(" "); // as text: a seed has up to 64 bits
  const runs = Array.from(columns.point, (point, index) => ({ index, point, seed: seeds[index], result: about.results[columns.result[index]] }));
  const runsByPoint = points.map(() => []);
  for (const run of runs) runsByPoint[run.point].push(run);

  const axes = axesOf(about);
  // A sensitivity study has a parameter for each setting, and a point changes at most one of them.
  const changeAt = (point) => axes.parameters.filter(({ path, texts }) => path !== "seed" && texts[point] !== UNSET)
    .map(({ path, texts }) => `${path} = ${texts[point]}`).join(", ") || "unchanged";
  const changeColumn = (pointOf) => ({ name: "change", isKey: true, value: (row) => changeAt(pointOf(row)) });
  return {
    ...axes,
    unmeasured: about.unmeasured.map(metricAxis),
    runs,
    runsByPoint,
    commandOf: (run) => ({ command: `${points[run.point].command} --seed ${run.seed}`, release: points[run.point].release }),
    parameterColumns: (pointOf) => (about.sensitivity ? [changeColumn(pointOf)] : parameterColumns(axes, pointOf)),
  };
}

function pointsSection(sweep) {
  const { runsByPoint, points } = sweep;
  const saturatedRuns = points.map((point) => point.saturated_runs);
  const command = h("div", {});
  const runs = (point) => runsByPoint[point].length;
  const commandOf = (point) => (runs(point) ? sweep.commandOf(runsByPoint[point][0]) : points[point]);
  const partial = ({ size }, point) => size > 0 && size < runs(point);
  const metricColumns = ({ name, title, estimates }) => [
    ...estimateColumns(title, (point) => estimates[point]),
    estimates.some(partial) && {
      name: `runs with ${name}`, value: (point) => estimates[point].size, show: (point) => `${estimates[point].size} of ${runs(point)}` },
  ];

  return section("Points", command, table([
    ...sweep.parameterColumns((point) => point),
    { name: "runs", value: runs, show: (point) => (points[point].planned ? `${runs(point)} of ${points[point].planned}` : runs(point)) },
    points.some((point) => point.planned) && { name: "runs planned", value: (point) => points[point].planned ?? runs(point), onlyInCsv: true },
    { name: "failed", value: (point) => points[point].failed },
    saturatedRuns.some(Boolean) && { name: "saturated", value: (point) => saturatedRuns[point] },
    points.some((point) => point.precision) && { name: "stop rule", value: (point) => points[point].precision ?? "" },
    ...sweep.metrics.flatMap(metricColumns),
    ...commandColumns(sweep.all, commandOf, command),
    ...referenceColumns(sweep.metrics).map((column) => ({ ...column, show: (point) => estimateText(exactly(column.value(point))) })),
  ].filter(Boolean), sweep.all, "points"),
  legendOfMarks(sweep, sweep.metrics.flatMap(({ estimates }) => sweep.all.map((point) => estimates[point]))));
}

const textColumns = (names) => Object.entries(names).map(([key, name]) => ({ name, value: (row) => row[key] }));

const limitSection = ({ heading, rows, remarks }) => section("Limit", h("p", {}, `The ${heading}:`),
  table(textColumns({ name: "design", limit: "limit", interval: "95% interval" }), rows, "limits"),
  remarks.map((remark) => h("p", { class: "quiet" }, remark)));

const correlationSection = (rows) => section("Sampled parameters", table([
  ...textColumns({ metric: "metric", parameter: "parameter", ...(rows.some((row) => row.group) && { group: "design" }) }),
  { name: "rank correlation, with its 95% interval", value: (row) => row.value, show: (row) => row.text },
  ...["low", "high"].map((end) => ({ name: `rank correlation, ${end}`, value: (row) => row[end], onlyInCsv: true })),
], rows, "correlations"));

/** The figures of a sweep that declares none. Numbers, parts of a latency, time series and distributions each need their own. */
function defaultFigures(sweep, about) {
  const numbers = numbersOf(sweep);
  const { x, y } = firstPlot(sweep, sweep.parameters); // of the figure with controls
  const hasFurther = sweep.hasNamedMetrics && !sweep.hasDefaultMetrics && !about.sensitivity && numbers.some((metric) => metric !== x && metric !== y);
  const hasLines = sweep.parameters.some((axis) => axis.named || axis.sampled) || (hasFurther && sweep.parameters.length > 0);

  const curves = sweep.series.filter(({ isTime, shape }) => isTime || shape === "histogram").map(({ name }) => ({ x: { metric: name } }));
  const steps = sweep.series.filter(({ shape }) => shape === "steps");
  if (steps.length > 0 && !steps.some(({ isTime }) => isTime)) curves.push({ y: steps.map(({ name }) => ({ metric: name })) });

  const others = [...sweep.stacks.map(({ name }) => ({ bars: { metric: name } })), ...curves];
  if (!others.length) return hasLines ? [{}] : [];
  return numbers.length > 0 && sweep.parameters.length > 0 ? [{ hasFiguresBeside: true }, ...others] : others;
}

export function sweepReport(about) {
  const sweep = sweepOf(about);
  const figures = about.figures.length ? about.figures : defaultFigures(sweep, about);
  const problems = problemSections(sweep);
  const differences = about.differences.filter(({ point, baseline }) => !sweep.points[point].skipped && !sweep.points[baseline].skipped);
  return [
    h('p', {class: 'title'}, about.title),
    h('h1', {}, about.sentence),
    about.sensitivity && rankingFigure(about.sensitivity),
    ...about.limits.map(limitSection),
    !about.sensitivity && !about.limits.length && resultSentence(sweep, differences),
    !about.sensitivity && differences.length > 0 && sweep.hasNamedMetrics && differenceSection(sweep, differences),
    ...figures.map((declared) => declaredFigure(sweep, declared)),
    !about.sensitivity && sweep.metrics.length > 0 && sweep.parameters.length > 0 && figureSection(sweep, figures),
    about.correlations.length > 0 && correlationSection(about.correlations),
    ...about.notes.map((note) => h('p', {class: 'note'}, note)),
    problems.failures,
    problems.warnings,
    problems.notes,
    !about.sensitivity && pointsSection(sweep),
    problems.runs,
    h('p', {class: 'quiet'}, `${about.scenario}: ${about.runs_done}.`),
  ];
}
