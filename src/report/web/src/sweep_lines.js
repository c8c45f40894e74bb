// Turns the points of a sweep into the lines of a plot, and chooses the plot that the page opens with.
import { quantity } from "./units.js";

const LOGARITHMIC_RATIO_LEAST = 50; // of the largest value to the smallest, for an axis that starts logarithmic

const numbersOf = (sweep) => sweep.points.map((_, point) => point);
const distinct = (sweep, key) => new Set(numbersOf(sweep).map(key)).size;

/** A parameter as an axis. Values that are not all quantities are spaced evenly, in the order of the sweep. */
export function parameterAxis(sweep, parameter) {
  const texts = [...new Set(numbersOf(sweep).map((point) => sweep.textOf(point, parameter)))];
  const numeric = texts.every((text) => quantity(text) !== null);
  const places = new Map(texts.map((text, i) => [text, numeric ? quantity(text) : i]));
  return {
    name: sweep.names[parameter],
    title: sweep.names[parameter],
    parameter,
    numeric,
    varies: texts.length > 1,
    labels: new Map(texts.map((text) => [places.get(text), text])),
    estimates: numbersOf(sweep).map((point) => ({ mean: places.get(sweep.textOf(point, parameter)), half: null })),
  };
}

export function suitsLogarithm({ numeric, estimates }) {
  let [low, high] = [Infinity, 0];
  for (const { mean } of estimates) if (mean !== null) [low, high] = [Math.min(low, mean), Math.max(high, mean)];
  return numeric && low > 0 && high >= LOGARITHMIC_RATIO_LEAST * low;
}

/**
 * A line for each combination of the other parameters, with its points in the order of the parameter axis `along`.
 * `tied` names the parameters that have one value for each of its values, as zipped and derived ones do.
 */
export function linesAlong(sweep, along) {
  const { names, textOf } = sweep;
  const own = (point) => textOf(point, along.parameter);
  const size = (parameter) => distinct(sweep, (point) => textOf(point, parameter));
  const others = names.map((_, i) => i).filter((i) => i !== along.parameter && size(i) > 1);
  const tied = others.filter((i) =>
    size(i) === size(along.parameter) && size(i) === distinct(sweep, (point) => `${own(point)}\n${textOf(point, i)}`));
  const lines = new Map();
  for (const point of numbersOf(sweep)) {
    const name = others.filter((i) => !tied.includes(i)).map((i) => `${names[i]} ${textOf(point, i)}`).join(", ");
    if (!lines.has(name)) lines.set(name, { name, style: lines.size, points: [] });
    lines.get(name).points.push(point);
  }
  for (const { points } of lines.values()) points.sort((a, b) => along.estimates[a].mean - along.estimates[b].mean);
  return { lines: [...lines.values()], tied: tied.map((i) => names[i]) };
}

/** The first of the candidates that matches the earliest pattern, or else the first of all. */
function preferred(candidates, ...patterns) {
  return patterns.map((pattern) => candidates.find(({ name }) => pattern.test(name))).find(Boolean) ?? candidates[0];
}

/** Latency against throughput if the sweep varies a load and has both; otherwise a metric against a parameter. */
export function firstPlot(sweep, parameters) {
  const varying = sweep.metrics.filter((metric) => metric.varies);
  const numeric = parameters.filter((axis) => axis.numeric && axis.varies);
  const withPath = (pattern) => numeric.find((axis) => pattern.test(sweep.paths[axis.parameter]));
  const load = withPath(/workload\.(every|rate)$/) ?? withPath(/workload|client/);
  const latency = preferred(varying.filter((metric) => metric.isTime), /^work_timing.*latency.*p50/, /latency|median|p50/);
  const throughput = preferred(varying.filter((metric) => metric.isRate), /completed_per_s/, /throughput|done/);
  if (load && latency && throughput) return { y: latency, x: throughput, along: load };
  const along = numeric[0] ?? parameters.find((axis) => axis.varies) ?? parameters[0];
  return { y: varying[0] ?? sweep.metrics[0], x: along, along };
}
