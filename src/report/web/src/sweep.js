// The report of a sweep: its figure, its problems, and a row for each point.
import { commandButton } from "./command.js";
import { h, section } from "./dom.js";
import { estimateText, meanOf } from "./statistics.js";
import { figureSection } from "./sweep_figure.js";
import { failuresOf, problemSections } from "./sweep_problems.js";
import { table } from "./table.js";
import { displayUnit, quantity } from "./units.js";

const UNSET = "not set";

const withUnit = (name, unit) => (unit ? `${name} [${unit}]` : name);

/** The last part of each path, or the whole path where two end alike. */
function namesOf(paths) {
  const last = (path) => path.split(".").pop();
  return paths.map((path) => (paths.filter((other) => last(other) === last(path)).length > 1 ? path : last(path)));
}

/** A metric with its mean at each point, converted to one unit that suits the largest mean. */
function metricOf({ name, unit }, values, runsByPoint) {
  const means = runsByPoint.map((runs) => meanOf(runs.map((run) => values[run.index])));
  const shown = displayUnit(unit, means.reduce((most, { mean }) => Math.max(most, Math.abs(mean)), 0));
  const scaled = (value) => (value === null ? null : value / shown.factor);
  return {
    name,
    title: withUnit(name, shown.name),
    numeric: true,
    isTime: unit === "ns" || unit === "s",
    isRate: unit === "1/s",
    varies: new Set(means.map(({ mean }) => mean).filter((mean) => mean !== null)).size > 1,
    estimates: means.map(({ mean, half, size }) => ({ mean: scaled(mean), half: scaled(half), size })),
  };
}

function sweepOf(about) {
  const { columns, points } = about;
  const seeds = new TextDecoder().decode(columns.seeds).split(" "); // as text: a seed has up to 64 bits
  const runs = Array.from(columns.point, (point, index) => ({ index, point, seed: seeds[index], result: about.results[columns.result[index]] }));
  const runsByPoint = points.map(() => []);
  for (const run of runs) runsByPoint[run.point].push(run);
  const names = namesOf(about.paths);
  const textOf = (point, parameter) => points[point].values[parameter] ?? UNSET;
  const saturated = ({ result }) => result.note_topics.some(([, , kind]) => kind === "saturated");
  const saturatedRuns = runsByPoint.map((own) => own.filter(saturated).length);
  const finishedRuns = (point) => runsByPoint[point].filter(({ result }) => result.status === "ok").length;
  return {
    points,
    paths: about.paths,
    names,
    saturatedRuns,
    isSaturated: (point) => saturatedRuns[point] > 0 && 2 * saturatedRuns[point] >= finishedRuns(point),
    runs,
    runsByPoint,
    textOf,
    metrics: about.metrics.map((metric, i) => metricOf(metric, columns[`metric ${i}`], runsByPoint)),
    commandOf: (run) => `${points[run.point].command} --seed ${run.seed}`,
    /** Table columns for the parameters. They sort by value, and the CSV file has the text with its unit. */
    parameterColumns: (pointOf) => names.map((name, i) => ({
      name,
      value: (row) => textOf(pointOf(row), i),
      order: (row) => quantity(textOf(pointOf(row), i)) ?? textOf(pointOf(row), i),
    })),
  };
}

function pointsSection(sweep) {
  const { runsByPoint, points, saturatedRuns } = sweep;
  const command = h("div", {});
  const runs = (point) => runsByPoint[point].length;
  const commandOf = (point) => (runs(point) ? sweep.commandOf(runsByPoint[point][0]) : points[point].command);
  const partial = ({ size }, point) => size > 0 && size < runs(point);
  const metricColumns = ({ name, title, estimates }) => [
    { name: title, value: (point) => estimates[point].mean, show: (point) => estimateText(estimates[point]) },
    estimates.some(partial) && {
      name: `runs with ${name}`, value: (point) => estimates[point].size, show: (point) => `${estimates[point].size} of ${runs(point)}` },
  ];
  return section("Points", command, table([
    ...sweep.parameterColumns((point) => point),
    { name: "runs", value: runs, show: (point) => (points[point].planned ? `${runs(point)} of ${points[point].planned}` : runs(point)) },
    { name: "failed", value: (point) => runsByPoint[point].filter((run) => failuresOf(run.result).length).length },
    saturatedRuns.some(Boolean) && { name: "saturated", value: (point) => saturatedRuns[point] },
    points.some((point) => point.precision) && { name: "stop rule", value: (point) => points[point].precision ?? "" },
    ...sweep.metrics.flatMap(metricColumns),
    { name: "reproduce", value: commandOf, show: (point) => commandButton(commandOf(point), command) },
  ].filter(Boolean), points.map((_, i) => i), "points"));
}

export function sweepReport(about) {
  const sweep = sweepOf(about);
  const problems = problemSections(sweep);
  return [
    h('p', {class: 'title'}, about.title),
    h('h1', {}, about.sentence),
    sweep.metrics.length > 0 && sweep.names.length > 0 && figureSection(sweep),
    ...about.notes.map((note) => h('p', {class: 'note'}, note)),
    problems.failures,
    problems.warnings,
    problems.notes,
    pointsSection(sweep),
    problems.runs,
    h('p', {class: 'quiet'}, `${about.scenario}: ${about.progress}.`),
  ];
}
