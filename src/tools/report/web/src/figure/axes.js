// The parameters and metrics of a sweep as axes. Each has an estimate of estimates.js for every point.
import { inSuitableUnit, parseQuantity, timeUnit } from "../units.js";
import { estimateOf } from "./estimates.js";

export const UNSET = "not set";
const LOGARITHMIC_RATIO_LEAST = 50; // of the largest value to the smallest

/** The items with equal keys as lists, in the order in which the keys first appear. */
export function grouped(items, keyOf) {
  const [byKey, groups] = [{}, []];
  for (const item of items) {
    const key = `=${keyOf(item)}`;
    if (!byKey[key]) groups.push((byKey[key] = []));
    byKey[key].push(item);
  }
  return groups;
}

/** An estimate without an interval. */
export const exactly = (mean) => ({ size: 1, mean, half: null, low: mean, high: mean, marks: "" });

/** The axis with another `label`, or another `unit` and its `factor`. `stored` is in the base unit. The intervals of percentages end at 0 and at 100. */
export function shownAs(axis, changes) {
  const shown = { ...axis, ...changes };
  const isShare = shown.unit === "%" && shown.stored.every(([, mean]) => mean >= 0 && mean / shown.factor <= 100);
  const estimate = (stored) => {
    const whole = estimateOf(stored, shown.factor);
    return isShare && (whole.low < 0 || whole.high > 100) ? { ...whole, half: null, low: Math.max(whole.low, 0), high: Math.min(whole.high, 100) } : whole;
  };
  return { ...shown, title: shown.unit ? `${shown.label} [${shown.unit}]` : shown.label, estimates: shown.stored.map(estimate) };
}

/** Values that are not all quantities are categories, in the order of the sweep. `ranks` has their position by point. */
function parameterAxis(parameter, texts) {
  const values = grouped(parameter.names.concat(texts), String).map(([text]) => text);
  const positions = {};
  values.forEach((text, rank) => (positions[`=${text}`] = rank));
  const ranks = texts.map((text) => positions[`=${text}`]);

  const quantities = values.map(parseQuantity);
  const has = (wanted) => quantities.some((each) => each.unit === wanted && each.value > 0);
  const numeric = quantities.every(Boolean) && !(has("%") && has("")); // counts and shares have no common scale
  const middle = quantities[quantities.length >> 1];
  const { unit, factor } = !numeric ? { unit: "", factor: 1 } : inSuitableUnit(middle);

  return shownAs({
    ...parameter, isParameter: true, named: parameter.names.length > 0, numeric, varies: values.length > 1, texts, values, ranks, factor,
    unit: (unit || (/workload\.rate$/.test(parameter.path) ? "/s" : "")).replace(/^\//, "1/").replace(/^us$/, "µs"),
    stored: ranks.map((rank) => [1, numeric ? quantities[rank].value : rank, null, ""]),
  });
}

export function metricAxis(metric) {
  const means = metric.estimates.map(([, mean]) => mean).filter((mean) => mean !== null);
  return shownAs({ ...metric, numeric: true, varies: means.some((mean) => mean !== means[0]), stored: metric.estimates });
}

/** A metric with several values in each run. Its `entries` are metrics in the order of their `index`. */
function seriesOf(metrics) {
  const indexOf = ({ name }) => Number(name.slice(name.lastIndexOf("[") + 1, -1));
  const entries = metrics.map((metric) => ({ ...metric, index: indexOf(metric) })).sort((a, b) => a.index - b.index);
  const { entry_of: name, label, unit, factor, shape, median, is_time: isTime } = entries[entries.length >> 1];
  return { name, label: label.slice(0, label.lastIndexOf("[")), unit, factor, shape, median, isTime, entries };
}

/** The metric that stands for all parts of a latency. Its `parts` are metrics, each with the key of its `part`. */
function partsOf(parts) {
  const sums = parts[0].estimates.map((_, point) => parts.reduce((sum, { estimates }) => sum + (estimates[point][1] ?? 0), 0));
  const { part_of: name, whole_label: label, stored_unit: stored } = parts[0];
  const { unit, factor } = timeUnit(sums.reduce((a, b) => Math.max(a, b), 0));
  return { name, label, parts, ...(stored === "ns" ? { unit, factor } : { unit: stored, factor: 1 }) };
}

const inNanoseconds = ({ stored_unit: unit }, value) => (/^([num]?s|min|h)$/.test(unit) ? value * parseQuantity(`1${unit}`).value : NaN);

/** Whether a metric has the values of the total of some parts, each of which is rounded. */
const equalsTotal = (metric, total) => !metric.part_of && !metric.entry_of && total.estimates.every(([size, mean], point) =>
  metric.estimates[point][0] === size && Math.abs(inNanoseconds(metric, metric.estimates[point][1]) - inNanoseconds(total, mean)) <= 1e-4 * inNanoseconds(total, mean));

/** Builds the axes from the data of report_sweep_data.cpp. `all` leaves out the points that the search for a limit has skipped. */
export const axesOf = ({ points, parameters, metrics, totals, correlations, meanings, has_named_metrics: hasNamedMetrics, has_default_metrics: hasDefaultMetrics }) => ({
  points,
  hasNamedMetrics,
  hasDefaultMetrics,
  correlations,
  meanings,
  all: points.map((_, point) => point).filter((point) => !points[point].skipped),
  parameters: parameters.map((parameter, i) => parameterAxis(parameter, points.map(({ values }) => values[i] ?? UNSET))),
  metrics: metrics.filter((metric) => !metric.entry_of || metric.shape === "list").map(metricAxis)
    .filter((metric) => !metric.part_of || metric.estimates.some(({ mean }) => mean > 0)),
  totals: totals.filter((total) => !metrics.some((metric) => equalsTotal(metric, total))).map(metricAxis),
  stacks: grouped(metrics.filter((metric) => metric.part_of), (metric) => metric.part_of).map(partsOf),
  series: grouped(metrics.filter((metric) => metric.entry_of), (metric) => metric.entry_of).map(seriesOf),
});

export function suitsLogarithm({ numeric, estimates, min, target }, points) {
  let [low, high] = [Infinity, 0];
  for (const { mean } of points.map((point) => estimates[point]))
    if (mean !== null) [low, high] = [Math.min(low, mean), Math.max(high, mean)];
  return numeric && min !== 0 && target !== 0 && low > 0 && high >= LOGARITHMIC_RATIO_LEAST * low;
}
