// What a sweep has found: its result in words, and the differences between its designs.
import { h, section } from "./dom.js";
import { MARKS, grouped, lacksValues } from "./figure/axes.js";
import { DESIGN_PATHS, pointName, varyingAmong } from "./figure/lines.js";
import { numbersOf } from "./figure/view.js";
import { table } from "./table.js";
import { NO_VALUE, count, counted, estimateText, rounded } from "./units.js";

const DESIGNS_NAMED_MAX = 4;
const POINTS_NAMED_MAX = 3;

const withUnit = (text, unit) => (unit === "%" ? `${text}%` : `${text} ${unit}`.replace(" 1/", "/").trim());

/** Returns 1 or -1 if a paired difference lies above or below 0, with its whole interval if it has one; otherwise 0. */
const signOf = ({ value, low = value, high = value }) => Number(low > 0) - Number(high < 0);

/** The size of some differences of one sign, such as `20% to 31%`. It is in the metric's unit for a share, or if a baseline may be 0. */
function sizeText(metric, rows) {
  const differences = rows.map((row) => row.metrics[metric.name]);
  const isRelative = metric.unit !== "%" && differences.every(({ change }) => change.value !== undefined);
  const sizes = differences.map((paired) => Math.abs((isRelative ? paired.change : paired).value)).sort((a, b) => a - b);
  const ends = [...new Set([sizes[0], sizes[sizes.length - 1]].map((size) => rounded(size, 2)))];
  if (metric.unit === "%") return `${ends.join(" to ")} percentage points`;
  return ends.map((end) => withUnit(end, isRelative ? "%" : metric.unit)).join(" to ");
}

const hasValue = (metric, point) => metric.estimates[point].mean !== null;

/** The metrics that can be a sweep's main result: its numbers, the totals of its latencies, and then their parts and the entries of lists. */
const candidatesOf = (sweep) => [...numbersOf(sweep), ...sweep.totals, ...sweep.metrics.filter((metric) => metric.part_of || metric.entry_of)];

/** Says what no sentence has looked at. */
const curveRemark = (sweep) => sweep.series.some(({ shape }) => shape !== "list") && "Time series and distributions are not compared.";

/** Names the part of a total whose clear differences are largest; null for any other metric. */
function partSentence(sweep, total, rows) {
  const size = (part) => rows.reduce((sum, { metrics: { [part.name]: paired } }) => sum + (paired && signOf(paired) ? Math.abs(paired.value) * part.factor : 0), 0);
  const [largest] = sweep.metrics.filter((part) => part.part_of === total.name && size(part) > 0).sort((a, b) => size(b) - size(a));
  return largest && `The part that differs most is ${largest.part.replaceAll("_", " ")}.`;
}

/** Says where the metric of one design is lower or higher than that of the first, and where it cannot be compared. `rows` are all of that design. */
function designSentences(sweep, metric, rows, [design, first]) {
  const varying = varyingAmong(sweep, rows.map((row) => row.point));
  const where = (some) => {
    if (some.length === rows.length) return rows.length > 1 ? ` at all ${count(rows.length)} points` : "";
    if (some.length > POINTS_NAMED_MAX) return ` at ${count(some.length)} of ${count(rows.length)} points`;
    return ` at ${some.map((row) => pointName(varying, row.point)).join(" and at ")}`;
  };

  const paired = rows.filter((row) => row.metrics[metric.name]);
  const clauses = [[-1, "lower"], [1, "higher"], [0, "not clearly different"]].flatMap(([sign, word]) => {
    const some = paired.filter((row) => signOf(row.metrics[metric.name]) === sign);
    const place = some.length === paired.length && paired.length < rows.length ? ` at ${count(some.length)} of ${count(rows.length)} points` : where(some);
    return some.length ? [`${sign ? `${sizeText(metric, some)} ` : ""}${word}${place}`] : [];
  });

  const value = paired.length > 0 ? "a value" : `a value for ${metric.label}`;
  const gaps = [[true, false, `Only ${design} has ${value}`], [false, true, `Only ${first} has ${value}`],
    [false, false, `Neither ${design} nor ${first} has ${value}`], [true, true, `${design} and ${first} have ${metric.absence ? "too few units in common seeds for" : "no common seed with"} ${value}`]]
    .map(([inDesign, inFirst, words]) => {
      const some = rows.filter((row) => !row.metrics[metric.name] && hasValue(metric, row.point) === inDesign && hasValue(metric, row.baseline) === inFirst);
      return some.length > 0 && `${words}${where(some)}.`;
    });
  return [paired.length > 0 && `With ${design} instead of ${first}, ${metric.label} is ${clauses.join(", and ")}.`, partSentence(sweep, metric, rows), ...gaps];
}

/** The sentences about the first metric in which the designs differ, or that only one of them has at some point, and that metric. */
function designResult(sweep, differences) {
  const candidates = candidatesOf(sweep);
  const metric = candidates.find(({ name }) => differences.some((row) => row.metrics[name] && signOf(row.metrics[name]))) ??
    candidates.find((each) => differences.some((row) => hasValue(each, row.point) !== hasValue(each, row.baseline)));
  if (!metric) {
    const compared = differences.filter((row) => candidates.some(({ name }) => row.metrics[name])).length;
    const scope = compared < differences.length ? ` at the ${count(compared)} of ${count(differences.length)} points that have a pair of values` : "";
    return { metric: candidates[0], sentences: [compared > 0 ? `No metric differs clearly between the designs${scope}.` : "The designs have no pair of values to compare.", curveRemark(sweep)] };
  }

  const namesOf = ({ point, baseline }) => {
    const axes = varyingAmong(sweep, [point, baseline]).filter(({ path }) => DESIGN_PATHS.includes(path));
    return [point, baseline].map((each) => pointName(axes.length ? axes : varyingAmong(sweep, [point, baseline]), each));
  };
  const designs = grouped(differences, (row) => namesOf(row).join());
  const sentences = designs.slice(0, DESIGNS_NAMED_MAX).flatMap((rows) => designSentences(sweep, metric, rows, namesOf(rows[0])));
  if (designs.length > DESIGNS_NAMED_MAX) sentences.push(`The table has ${counted(designs.length - DESIGNS_NAMED_MAX, "further design")}.`);
  if (differences.some((row) => row.metrics[metric.name] && row.metrics[metric.name].low === undefined))
    sentences.push("Some differences have too few seeds for a confidence interval.");
  return { metric, sentences };
}

/** The sentence about the lowest and the highest point of the first metric that varies, and that metric. */
function rangeResult(sweep) {
  const candidates = candidatesOf(sweep);
  const metric = candidates.find(({ varies }) => varies);
  if (!metric) {
    const isCompared = candidates.length > 0 && sweep.all.length > 1;
    return { metric: candidates[0], sentences: isCompared ? ["No metric differs between the points that have it.", curveRemark(sweep)] : [] };
  }

  const { estimates, label, unit } = metric;
  const measured = sweep.all.filter((point) => estimates[point].mean !== null);
  const extreme = (sign) => measured.reduce((best, point) => (sign * estimates[point].mean > sign * estimates[best].mean ? point : best));
  const at = (point) => `${withUnit(estimateText(estimates[point]), unit)} at ${pointName(varyingAmong(sweep, sweep.all), point)}`;
  const [lowest, highest] = [extreme(-1), extreme(1)];
  const overlap = estimates[lowest].high >= estimates[highest].low && "The confidence intervals do not separate these two points.";
  return { metric, sentences: [`Over the ${measured.length < sweep.all.length ? `${count(measured.length)} of ${count(sweep.all.length)} points that have a value` : "points"}, ${label} ranges from ${at(lowest)} to ${at(highest)}.`, overlap] };
}

/** The result in words. Sampled parameters have their correlations instead, and a sweep without named metrics has no main one. */
export function resultSentence(sweep, differences) {
  if (!sweep.hasNamedMetrics || (!differences.length && sweep.parameters.some((axis) => axis.sampled))) return null;
  const { metric, sentences } = differences.length ? designResult(sweep, differences) : rangeResult(sweep);

  const has = (mark, point) => (mark === "missing" ? lacksValues(sweep.points[point], metric.estimates[point]) : sweep.points[point][mark]);
  const caveats = metric ? MARKS.filter((mark) => (mark !== "incomplete" || metric.is_duration) && sweep.all.some((point) => has(mark, point))) : [];
  return sentences.length > 0 && h("p", { class: "result" }, sentences.filter(Boolean).join(" "),
    caveats.length > 0 && h("span", { class: "warn" }, ` Some points have ${caveats.map((mark) => `${mark} ${mark === "missing" ? "values" : "runs"}`).join(" or ")}.`));
}

/** The CSV columns for the interval that a cell shows. `estimateOf(row)` is { half, low, high } or nothing. An interval that is not symmetric has no `half`. */
export function intervalColumns(title, rows, estimateOf) {
  const column = (name, key) => ({ name: `${title}, ${name}`, value: (row) => (estimateOf(row)?.mean === null ? null : estimateOf(row)?.[key]), onlyInCsv: true });
  const hasEnds = rows.map(estimateOf).some((estimate) => estimate && estimate.half == null && estimate.low < estimate.high);
  return [column("half-width of the 95% confidence interval", "half"), ...(hasEnds ? [column("low", "low"), column("high", "high")] : [])];
}

/** `rows` are those of report_sweep_data.cpp. A difference omits the seeds for which only one design has a value. */
export function differenceSection(sweep, rows) {
  const column = ({ name, title, estimates }) => {
    const show = ({ point, baseline, metrics: { [name]: paired } }) => {
      if (!paired) return NO_VALUE;
      const text = paired.text + (paired.pairs < Math.max(estimates[point].size, estimates[baseline].size) ? ` (${counted(paired.pairs, "pair")})` : "");
      return signOf(paired) ? text : h("span", { class: "quiet" }, text);
    };
    const isZero = ({ metrics: { [name]: paired } }) => paired?.value === 0 && !paired.low && !paired.high;
    const inCsv = (words, key) => ({ name: `${title}, ${words}`, value: (row) => row.metrics[name]?.[key], onlyInCsv: true });
    return [{ name: title, value: (row) => row.metrics[name]?.value, show, onlyInCsv: rows.every(isZero) },
      inCsv("low", "low"), inCsv("high", "high"), inCsv("number of pairs", "pairs")];
  };

  const changeColumns = ({ name, label }) => {
    const title = `${label}, change [%]`;
    const changeOf = (row) => row.metrics[name]?.change;
    const show = (row) => (signOf(changeOf(row) ?? {}) ? changeOf(row).text : h("span", { class: "quiet" }, changeOf(row)?.text ?? NO_VALUE));
    const inCsv = (key) => ({ name: `${title}, ${key}`, value: (row) => changeOf(row)?.[key], onlyInCsv: true });
    return [{ name: title, value: (row) => changeOf(row)?.value, show }, inCsv("low"), inCsv("high")];
  };

  const withChange = (metric) => {
    const own = column(metric);
    return own[0].onlyInCsv ? own : [...own, ...changeColumns(metric)];
  };

  const columns = [...sweep.totals, ...sweep.metrics.filter(({ name }) => rows.some((row) => row.metrics[name]))].map(withChange);
  const equal = columns.filter(([{ onlyInCsv }]) => onlyInCsv).map(([{ name }]) => name);
  const baseline = { name: "baseline", value: (row) => pointName(varyingAmong(sweep, [row.point, row.baseline]), row.baseline), onlyInCsv: true };
  return section("Differences between designs",
    h("p", { class: "quiet" }, "Each design minus the first design, paired by seed, with the 95% confidence interval. It is grey if that includes 0.",
      rows.some((row) => columns.some(([{ value }]) => value(row) === undefined)) && ` A ${NO_VALUE} means that no seed has a value in both designs, or that these seeds have too few units for a percentile.`,
      equal.length > 0 && ` The designs are equal in: ${equal.join(", ")}.`),
    table([...sweep.parameterColumns((row) => row.point), baseline, ...columns.flat()], rows, "differences"));
}
