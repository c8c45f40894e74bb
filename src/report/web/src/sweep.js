// The report of a sweep: its problems, each metric against each parameter, and a row for each point.
import { commandButton } from "./command.js";
import { curve } from "./curve.js";
import { h, section } from "./dom.js";
import { meanOf } from "./statistics.js";
import { failuresOf, problemSections } from "./sweep_problems.js";
import { table } from "./table.js";
import { count, displayUnit, quantity, rounded } from "./units.js";

const LINES_MAX = 7; // one for each colour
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
    unit: shown.name,
    title: withUnit(name, shown.name),
    means: means.map(({ mean }) => scaled(mean)),
    halves: means.map(({ half }) => scaled(half)),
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
  return {
    points,
    names,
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

/** A metric against one parameter, with a line for each combination of the other parameters. */
function plotOf(sweep, metric, parameter) {
  const { points, names, textOf } = sweep;
  const texts = [...new Set(points.map((_, point) => textOf(point, parameter)))];
  const numeric = texts.every((text) => quantity(text) !== null);
  const places = new Map(texts.map((text, i) => [text, numeric ? quantity(text) : i]));
  const xs = [...new Set(places.values())].sort((a, b) => a - b);
  const columns = new Map(xs.map((value, i) => [value, i]));
  const combinations = new Set();
  const lines = new Map();
  points.forEach((_, point) => {
    const name = names.flatMap((other, i) => (i === parameter ? [] : [`${other} ${textOf(point, i)}`])).join(", ") || metric.name;
    combinations.add(name);
    if (!lines.has(name) && lines.size < LINES_MAX)
      lines.set(name, { name, column: withUnit(name, metric.unit), values: xs.map(() => null), halves: xs.map(() => null) });
    if (!lines.has(name)) return;
    const column = columns.get(places.get(textOf(point, parameter)));
    lines.get(name).values[column] = metric.means[point];
    lines.get(name).halves[column] = metric.halves[point];
  });
  return h("div", {},
    combinations.size > LINES_MAX && h("p", { class: "note" },
      `The plot shows the first ${LINES_MAX} of ${combinations.size} combinations of the other parameters. The table of points has all of them.`),
    curve({
      title: `${metric.name} against ${names[parameter]}`,
      x: { name: names[parameter], values: xs, labels: new Map(texts.map((text) => [places.get(text), text])) },
      y: metric.title,
      lines: [...lines.values()],
      height: 320,
    }));
}

function metricsSection(sweep) {
  const { metrics, names, points } = sweep;
  const holder = h("div", {});
  const draw = () => holder.replaceChildren(plotOf(sweep, metrics[metric.value], Number(parameter.value)));
  const select = (options, selected) =>
    h("select", { onchange: draw }, options.map((name, i) => h("option", { value: i, selected: i === selected }, name)));
  // Begin with a metric that varies and with a numeric parameter.
  const metric = select(metrics.map(({ name }) => name), metrics.findIndex(({ means }) => new Set(means.filter((mean) => mean !== null)).size > 1));
  const parameter = select(names, names.findIndex((_, i) => points.every((point) => quantity(point.values[i]) !== null)));
  draw();
  return section("Metrics",
    h("div", { class: "tools" }, h("label", {}, "metric ", metric), h("label", {}, "against ", parameter),
      h("span", { class: "quiet" }, "Means with 95% confidence intervals. Failed runs count if they have the metric.")),
    holder);
}

function pointsSection(sweep) {
  const { runsByPoint, points } = sweep;
  const command = h("div", {});
  const commandOf = (point) => (runsByPoint[point].length ? sweep.commandOf(runsByPoint[point][0]) : points[point].command);
  return section(
      'Points', command,
      table(
          [
            ...sweep.parameterColumns((point) => point),
            {name: 'runs', value: (point) => runsByPoint[point].length},
            {
              name: 'failed',
              value: (point) => runsByPoint[point].filter((run) => failuresOf(run.result).length).length
            },
            ...(points.some((point) => point.precision) ?
                    [{name: 'stop rule', value: (point) => points[point].precision ?? ''}] :
                    []),
            ...sweep.metrics.map(({title, means, halves}) => ({
                                   name: title,
                                   value: (point) => means[point],
                                   show:
                                       (point) =>
                                           (means[point] === null ? '–' :
                                                                    rounded(means[point], 4) +
                                                    (halves[point] ? ` ± ${rounded(halves[point], 3)}` : '')),
                                 })),
            {name: 'reproduce', value: commandOf, show: (point) => commandButton(commandOf(point), command)},
          ],
          points.map((_, i) => i), 'points'));
}

export function sweepReport(about) {
  const sweep = sweepOf(about);
  const problems = problemSections(sweep);
  return [
    h('p', {class: 'title'}, about.title),
    h('h1', {}, about.sentence),
    ...about.notes.map((note) => h('p', {class: 'note'}, note)),
    problems.failures,
    problems.warnings,
    problems.notes,
    sweep.metrics.length > 0 && sweep.names.length > 0 && metricsSection(sweep),
    pointsSection(sweep),
    problems.runs,
    h('p', {class: 'quiet'}, `${count(sweep.runs.length)} runs of ${about.scenario}`),
  ];
}
