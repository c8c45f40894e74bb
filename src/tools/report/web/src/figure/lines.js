// Turns the points of a sweep into the lines of a plot, and chooses what to plot by default.
import { quantity } from "../units.js";
import { exactly, grouped } from "./axes.js";

export const DESIGN_PATHS = ["design", "sweep", "scenario"];

const combinations = (points, axes) => grouped(points, (point) => axes.map((axis) => axis.ranks[point]).join());

/** The value of a parameter at a point, with the parameter's label unless the value is a name. */
export const valueName = (axis, point) =>
  ((axis.named && !axis.numeric) || DESIGN_PATHS.includes(axis.path) ? axis.texts[point] : `${axis.label} ${axis.texts[point]}`);

/** The values of these parameters at a point, such as `Raft, replica count 5`. */
export const pointName = (axes, point) => axes.map((axis) => valueName(axis, point)).join(", ");

/** The columns of table.js for the parameters of `pointOf(row)`. They sort by value, and the CSV file has the text with its unit. */
export const parameterColumns = ({ parameters }, pointOf) => parameters.map(({ label, path, texts }) => ({
  name: label,
  path,
  isKey: true,
  value: (row) => texts[pointOf(row)],
  order: (row) => quantity(texts[pointOf(row)]) ?? texts[pointOf(row)],
}));

/** The parameters whose values differ among these points. */
export const varyingAmong = (sweep, points) => sweep.parameters.filter((axis) => points.some((point) => axis.ranks[point] !== axis.ranks[points[0]]));

/** An `along` for points in no order: a combination of these parameters. Without any, each point has its own line. */
export const unordered = (sweep, axes) => ({
  paths: axes.map(({ path }) => path),
  ranks: sweep.points.map((_, point) => axes.map((axis) => axis.ranks[point]).join()),
  estimates: sweep.points.map(() => exactly(0)),
});

/**
 * A line for each combination of the parameters other than `along` and `panels`, with its points in the order of `along`.
 * Its `style` is the rank of its `series` in the whole sweep, so a design looks the same in every figure. `dash` tells
 * the lines of one series apart. `tied` names the parameters that vary with `along`, as zipped and derived ones do.
 */
export function linesOf(sweep, { points, along: given, panels, series: chosen }) {
  const along = given.sampled ? unordered(sweep, sweep.parameters.filter((axis) => axis.sampled)) : given;
  const size = (...axes) => combinations(points, axes.filter(Boolean)).length;
  const free = sweep.parameters.filter(({ path }) => !(along.paths ?? [along.path]).includes(path) && path !== panels?.path);
  const series = chosen ?? DESIGN_PATHS.map((path) => free.find((axis) => axis.path === path)).find(Boolean);

  const [others, tied] = [[], []];
  for (const axis of free) {
    if (size(panels, series, ...others, axis) === size(panels, series, ...others)) continue;
    (size(axis, along) === size(along) && (size(axis) === size(along) || !along.numeric) ? tied : others).push(axis);
  }

  const variants = [];
  combinations(points, others).forEach((group, rank) => group.forEach((point) => (variants[point] = rank)));
  const naming = series ? [series, ...others] : others;
  const lines = combinations(points, naming).map((own, number) => {
    const style = series ? series.ranks[own[0]] : number;
    return {
      number,
      style,
      dash: others.length > 0 ? variants[own[0]] : style,
      name: naming.map((axis) => valueName(axis, own[0])).join(", "),
      points: own.sort((a, b) => along.estimates[a].mean - along.estimates[b].mean || a - b),
    };
  });
  return { lines, tied: along.paths ? [] : tied.map((axis) => axis.name) };
}

/** The first of the candidates that matches the earliest pattern, or else the first of all. */
function preferred(candidates, ...patterns) {
  return patterns.map((pattern) => candidates.find(({ name }) => pattern.test(name))).find(Boolean) ?? candidates[0];
}

/** Latency against throughput if one of the `parameters` is a load and both vary; otherwise a metric against a parameter. */
export function firstPlot(sweep, parameters) {
  const varying = sweep.metrics.filter((metric) => metric.varies && !metric.part_of);
  const numeric = parameters.filter((axis) => axis.numeric && axis.varies);
  const withPath = (pattern) => numeric.find((axis) => pattern.test(axis.path));
  const withUnit = (...units) => varying.filter((metric) => units.includes(metric.stored_unit));

  const load = numeric.find((axis) => /^1\//.test(axis.unit)) ?? withPath(/workload\.every$/) ?? withPath(/workload|client/);
  const latency = preferred(withUnit("ns", "s"), /^work_timing.*latency.*p50/, /latency|median|p50/);
  const throughput = preferred(withUnit("1/s"), /completed_per_s/, /throughput|done/);
  if (load && latency && throughput) return { y: latency, x: throughput, along: load };

  const category = parameters.find((axis) => axis.varies && !DESIGN_PATHS.includes(axis.path));
  const along = numeric[0] ?? category ?? parameters.find((axis) => axis.varies) ?? parameters[0];
  return { y: preferred(varying, /^work_timing.*latency.*p50/) ?? sweep.metrics[0], x: along, along };
}
