// What a sweep has found: its result in words, and the differences between its designs.
//
// Both are written from one state for each metric at each point. A state has a `reason` if the metric was not compared there.
// Otherwise its `sign` is 1 or -1 if the metric differs clearly, and 0 if it does not.
import { cut, listed } from "./cut.js";
import { h, section } from "./dom.js";
import { grouped } from "./figure/axes.js";
import { estimateColumns, estimateOf, hasMark, joinedMarks, lettersOf, markLegend, markName, markedText } from "./figure/estimates.js";
import { DESIGN_PATHS, pointName, varyingAmong } from "./figure/lines.js";
import { numbersOf } from "./figure/view.js";
import { table } from "./table.js";
import { changeText, count, counted, rangeText, rounded } from "./units.js";

const DESIGNS_NAMED_MAX = 4;
const POINTS_NAMED_MAX = 3;
const METRICS_NAMED_MAX = 6;
const REASONS_NAMED_MAX = 6;
const NO_PAIR = [0, null, null, ""];

/** Returns 1 or -1 if a paired difference has an interval that lies above or below 0; otherwise 0. */
const signOf = ({ hasInterval, low, high }) => (hasInterval ? Number(low > 0) - Number(high < 0) : 0);

/** All that the sweep file names. The parts of a latency count as their total. */
const declaredOf = (sweep) => [...numbersOf(sweep), ...sweep.totals, ...sweep.unmeasured, ...sweep.series];
const partsOf = (sweep) => sweep.metrics.filter((metric) => metric.part_of);

/** Why a metric has no single value at a point; null if it has one. */
function absenceOf(sweep, metric, point) {
  if (metric.entries) return "a series has no single value";
  const estimate = metric.estimates[point];
  if (estimate.mean !== null) return null;
  if (hasMark(estimate, "T")) return "too few units";
  if (sweep.runsByPoint[point].length === 0) return "no run is done";
  return hasMark(estimate, "F") ? "runs failed, and none has a value" : "no run has a value";
}

/** The names of a row's design and of its baseline. */
function designNames(sweep, { point, baseline }) {
  const varying = varyingAmong(sweep, [point, baseline]);
  const designs = varying.filter(({ path }) => DESIGN_PATHS.includes(path));
  return [point, baseline].map((each) => pointName(designs.length ? designs : varying, each));
}

/** The state of a metric in a row of report_sweep_data.cpp. Its `difference` and its `change` also have the marks of both points. */
function pairedState(sweep, metric, row) {
  const { point, baseline } = row;
  const sides = metric.entries ? [] : [point, baseline].map((each) => metric.estimates[each]);
  const [difference, change] = (row.metrics[metric.name] ?? [NO_PAIR, NO_PAIR])
    .map((stored, i) => estimateOf(stored, i === 0 ? metric.factor : 0.01))
    .map((estimate) => ({ ...estimate, marks: joinedMarks(sweep, [estimate, ...sides]) }));
  const state = { metric, point, baseline, difference, change };
  if (difference.mean !== null)
    return difference.hasInterval ? { ...state, sign: signOf(difference) } : { ...state, reason: "too few seeds for a confidence interval" };

  const [own, first] = [point, baseline].map((each) => absenceOf(sweep, metric, each));
  if (own !== first) return { ...state, reason: designNames(sweep, row).map((name, i) => [own, first][i] && `${[own, first][i]} (${name})`).filter(Boolean).join("; ") };
  return { ...state, reason: own ?? (hasMark(difference, "T") ? "too few units in the common seeds" : "no seed has a value in both designs") };
}

/** Names the points of `some` of the `states`. */
function whereText(sweep, some, states) {
  if (some.length === states.length) return states.length > 1 ? ` at all ${count(states.length)} points` : "";
  if (some.length > POINTS_NAMED_MAX) return ` at ${count(some.length)} of ${count(states.length)} points`;
  const varying = varyingAmong(sweep, states.map(({ point }) => point));
  return ` at ${some.map(({ point }) => pointName(varying, point)).join(" and at ")}`;
}

/** The labels of some metrics as the subject of a verb. */
const withVerb = (metrics, singular, plural) => `${listed(metrics.map(({ label }) => label), METRICS_NAMED_MAX)} ${metrics.length === 1 ? singular : plural}`;

/** Says which metrics were not compared, where, and why. `byMetric` has the states of each metric. */
function uncomparedSentences(sweep, byMetric) {
  const gaps = byMetric.flatMap((states) => grouped(states.filter(({ reason }) => reason), ({ reason }) => reason).map((some) =>
    ({ metric: some[0].metric, clause: `${some.length < states.length ? whereText(sweep, some, states) : ""}: ${some[0].reason}` })));
  const { shown, notice } = cut(grouped(gaps, ({ clause }) => clause), REASONS_NAMED_MAX, "gaps in the comparison", "The tables have all.");
  return [...shown.map((alike) => `${withVerb(alike.map(({ metric }) => metric), "was", "were")} not compared${alike[0].clause}.`), notice];
}

/** The result if no metric differs. It names those that have at least `least` states without a reason. */
function denial(byMetric, least, words) {
  const compared = byMetric.filter((states) => states.filter(({ reason }) => !reason).length >= least);
  const metrics = compared.map(([{ metric }]) => metric);
  const scope = compared.flat().some(({ reason }) => reason) ? ", as far as there are values" : "";
  return { metrics, sentences: [metrics.length > 0 && `${withVerb(metrics, "does", "do")} not differ ${words}${scope}.`] };
}

/** The size and the direction of some differences of one sign. It is in the metric's unit for a share, or if a baseline may be 0. */
function differenceText(metric, states) {
  if (metric.unit !== "%" && states.every(({ change }) => change.mean !== null))
    return changeText(...states.map(({ change, baseline }) => [change.mean, metric.estimates[baseline].mean]));
  const sizes = states.map(({ difference }) => Math.abs(difference.mean)).sort((a, b) => a - b).map((size) => rounded(size, 2));
  const unit = metric.unit === "%" ? " percentage points" : ` ${metric.unit}`.replace(" 1/", "/").trimEnd();
  return `${rangeText(sizes)}${unit} ${states[0].sign < 0 ? "lower" : "higher"}`;
}

/** Names the part of a total whose clear differences are largest; null for any other metric. */
function partSentence(sweep, total, rows) {
  const size = (part) => rows.map((row) => pairedState(sweep, part, row)).reduce((sum, { sign, difference }) => sum + (sign ? Math.abs(difference.mean) * part.factor : 0), 0);
  const [largest] = sweep.metrics.filter((part) => part.part_of === total.name && size(part) > 0).sort((a, b) => size(b) - size(a));
  return largest && `The part that differs most is ${largest.part.replaceAll("_", " ")}.`;
}

/** The states of each metric in some rows. */
const statesOf = (sweep, metrics, rows) => metrics.map((metric) => rows.map((row) => pairedState(sweep, metric, row)));

/** The states of the first metric, or else the first part, that differs in these rows. */
const firstDiffering = (sweep, rows) => statesOf(sweep, [...declaredOf(sweep), ...partsOf(sweep)], rows).find((states) => states.some(({ sign }) => sign));

/** Says where the first metric in which one design differs is lower or higher than in the first design. `rows` are all of that design. */
function comparison(sweep, rows) {
  const [design, first] = designNames(sweep, rows[0]);
  const opening = `With ${design} instead of ${first},`;
  const states = firstDiffering(sweep, rows);
  if (!states) {
    const { metrics, sentences: [sentence] } = denial(statesOf(sweep, declaredOf(sweep), rows), 1, "clearly");
    return { metrics, sentences: [sentence && `${opening} ${sentence}`] };
  }

  const [{ metric }] = states;
  const clauses = [-1, 1, 0].map((sign) => states.filter((state) => state.sign === sign)).filter((some) => some.length > 0)
    .map((some) => `${some[0].sign ? differenceText(metric, some) : "not clearly different"}${whereText(sweep, some, states)}`);
  return { metrics: [metric], sentences: [`${opening} ${metric.label} is ${clauses.join(", and ")}.`, partSentence(sweep, metric, rows)] };
}

/** The `sentences` about each design, and the `metrics` that they name. */
function designResult(sweep, rows, byMetric) {
  if (!firstDiffering(sweep, rows)) return denial(byMetric, 1, "clearly between the designs");

  const { shown, notice } = cut(grouped(rows, (row) => designNames(sweep, row).join()), DESIGNS_NAMED_MAX, "comparisons", "The table has all.");
  const results = shown.map((own) => comparison(sweep, own));
  return { metrics: results.flatMap(({ metrics }) => metrics), sentences: [...results.flatMap(({ sentences }) => sentences), notice] };
}

/** The same about the lowest and the highest point of the first metric that varies. */
function rangeResult(sweep, byMetric) {
  const metric = [...declaredOf(sweep), ...partsOf(sweep)].find(({ varies }) => varies);
  if (!metric) return denial(byMetric, 2, "between the points");

  const { estimates, label, unit } = metric;
  const measured = sweep.all.filter((point) => estimates[point].mean !== null);
  const extreme = (sign) => measured.reduce((best, point) => (sign * estimates[point].mean > sign * estimates[best].mean ? point : best));
  const at = (point) => `${markedText(estimates[point], unit)} at ${pointName(varyingAmong(sweep, sweep.all), point)}`;
  const [lowest, highest] = [extreme(-1), extreme(1)];
  const overlap = estimates[lowest].high >= estimates[highest].low && "The confidence intervals do not separate these two points.";
  const scope = measured.length < sweep.all.length ? `${count(measured.length)} of ${count(sweep.all.length)} points that have a value` : "points";
  return { metrics: [metric], sentences: [`Over the ${scope}, ${label} ranges from ${at(lowest)} to ${at(highest)}.`, overlap] };
}

/** The result in words. Sampled parameters have their correlations instead, and a sweep without named metrics has no main one. */
export function resultSentence(sweep, rows) {
  if (!sweep.hasNamedMetrics || sweep.all.length < 2 || (!rows.length && sweep.parameters.some((axis) => axis.sampled))) return null;
  const byMetric = declaredOf(sweep).map((metric) => (rows.length ? rows.map((row) => pairedState(sweep, metric, row))
    : sweep.all.map((point) => ({ metric, point, reason: absenceOf(sweep, metric, point) }))));
  const { metrics, sentences } = rows.length ? designResult(sweep, rows, byMetric) : rangeResult(sweep, byMetric);

  const marks = lettersOf(sweep, metrics.flatMap(({ estimates }) => sweep.all.map((point) => estimates[point])));
  return h("p", { class: "result" }, [...sentences, ...uncomparedSentences(sweep, byMetric)].filter(Boolean).join(" "),
    marks.length > 0 && h("span", { class: "warn" }, ` Some points are marked ${marks.map((letter) => `${letter} (${markName(sweep, letter)})`).join(", ")}.`));
}

/** Explains the marks of a table's estimates. */
export function legendOfMarks(sweep, estimates) {
  const lines = markLegend(sweep, estimates);
  return lines.length > 0 && h("p", { class: "quiet small marks" }, lines.map((line, i) => [i > 0 && h("br"), line]));
}

/** Changes in per cent add nothing if all differences are 0 or have no value. */
const hasChanges = (states) => states.some(({ difference }) => difference.mean);

const stateText = ({ reason, sign }) => (reason ? `not compared: ${reason}` : sign ? "differs" : "does not differ clearly");

/** The columns of a metric with a state for each row. A difference omits the seeds for which only one design has a value. */
function differenceColumns(sweep, states) {
  const [{ metric }] = states;
  const cell = (estimate, remark = "") =>
    h("span", { class: signOf(estimate) ? null : "quiet" }, `${estimate.mean > 0 ? "+" : ""}${markedText(estimate)}${remark}`);
  const show = (row) => {
    const { point, baseline, difference, reason } = states[row];
    if (difference.mean === null) return h("span", { class: "quiet", title: reason }, `not compared ${difference.marks}`.trim());
    const runs = Math.max(...[point, baseline].map((each) => sweep.runsByPoint[each].length));
    if (reason) return cell(difference, " (not compared)");
    return cell(difference, difference.size < runs ? ` (${counted(difference.size, "pair")})` : "");
  };

  const isEqual = states.every(({ difference: { mean, low, high, marks } }) => mean === 0 && !low && !high && !marks);
  const [first, ...parts] = estimateColumns(metric.title, (row) => states[row].difference, show);
  const own = [{ ...first, onlyInCsv: isEqual }, ...parts, { name: `${metric.title}, state`, value: (row) => stateText(states[row]), onlyInCsv: true }];
  if (!hasChanges(states)) return own;
  return [...own, ...estimateColumns(`${metric.label}, change [%]`, (row) => states[row].change, (row) => cell(states[row].change))];
}

/** `rows` are those of report_sweep_data.cpp. */
export function differenceSection(sweep, rows) {
  const metrics = [...sweep.totals, ...sweep.metrics.filter((metric) => !metric.entry_of), ...sweep.unmeasured];
  const byMetric = statesOf(sweep, metrics, rows);
  const columns = byMetric.map((states) => differenceColumns(sweep, states));
  const equal = columns.filter(([{ onlyInCsv }]) => onlyInCsv).map(([{ name }]) => name);
  const baselineName = ({ point, baseline }) => pointName(varyingAmong(sweep, [point, baseline]), baseline);
  const shown = byMetric.flatMap((states) => [...states.map(({ difference }) => difference), ...(hasChanges(states) ? states.map(({ change }) => change) : [])]);
  return section("Differences between designs",
    h("p", { class: "quiet" }, "Each design minus the first design, paired by seed, with the 95% confidence interval and the marks of both designs. It is grey unless it has an interval that excludes 0.",
      equal.length > 0 && ` The designs are equal in: ${equal.join(", ")}.`),
    table([...sweep.parameterColumns((row) => rows[row].point), { name: "baseline", value: (row) => baselineName(rows[row]), onlyInCsv: true }, ...columns.flat()],
      [...rows.keys()], "differences"),
    legendOfMarks(sweep, shown));
}
