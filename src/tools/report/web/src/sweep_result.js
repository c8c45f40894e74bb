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

/** Says where the metric of one design is lower or higher than that of the first. `rows` are all differences of that design. */
function designSentence(sweep, metric, rows, [design, first]) {
  const paired = rows.filter((row) => row.metrics[metric.name]);
  if (!paired.length) return `${design} and ${first} have ${metric.absence ? "too few units" : "no seed"} with ${metric.label} in common.`;

  const varying = varyingAmong(sweep, rows.map((row) => row.point));
  const where = (some) => {
    if (some.length === rows.length) return rows.length > 1 ? ` at all ${count(rows.length)} points` : "";
    if (some.length > POINTS_NAMED_MAX) return ` at ${count(some.length)} of ${count(rows.length)} points`;
    return ` at ${some.map((row) => pointName(varying, row.point)).join(" and at ")}`;
  };
  const clauses = [[-1, "lower"], [1, "higher"], [0, "not clearly different"]].flatMap(([sign, word]) => {
    const some = paired.filter((row) => signOf(row.metrics[metric.name]) === sign);
    return some.length ? [`${sign ? `${sizeText(metric, some)} ` : ""}${word}${where(some)}`] : [];
  });
  return `With ${design} instead of ${first}, ${metric.label} is ${clauses.join(", and ")}.`;
}

/** The sentences about the first metric in which the designs differ, and that metric. */
function designResult(sweep, differences) {
  const metric = numbersOf(sweep).find(({ name }) => differences.some((row) => row.metrics[name] && signOf(row.metrics[name])));
  if (!metric) return { sentences: ["No metric differs clearly between the designs."] };

  const namesOf = ({ point, baseline }) => {
    const axes = varyingAmong(sweep, [point, baseline]).filter(({ path }) => DESIGN_PATHS.includes(path));
    return [point, baseline].map((each) => pointName(axes.length ? axes : varyingAmong(sweep, [point, baseline]), each));
  };
  const designs = grouped(differences, (row) => namesOf(row).join());
  const sentences = designs.slice(0, DESIGNS_NAMED_MAX).map((rows) => designSentence(sweep, metric, rows, namesOf(rows[0])));
  if (designs.length > DESIGNS_NAMED_MAX) sentences.push(`The table has ${counted(designs.length - DESIGNS_NAMED_MAX, "further design")}.`);
  if (differences.some((row) => row.metrics[metric.name] && row.metrics[metric.name].low === undefined))
    sentences.push("Some differences have too few seeds for a confidence interval.");
  return { metric, sentences };
}

/** The sentence about the lowest and the highest point of the first metric that varies, and that metric. */
function rangeResult(sweep) {
  const numbers = numbersOf(sweep);
  const metric = numbers.find(({ varies }) => varies);
  if (!metric) return { sentences: numbers.length > 0 && sweep.all.length > 1 ? ["No metric differs between the points that have it."] : [] };

  const { estimates, label, unit } = metric;
  const measured = sweep.all.filter((point) => estimates[point].mean !== null);
  const extreme = (sign) => measured.reduce((best, point) => (sign * estimates[point].mean > sign * estimates[best].mean ? point : best));
  const at = (point) => `${withUnit(estimateText(estimates[point]), unit)} at ${pointName(varyingAmong(sweep, sweep.all), point)}`;
  const [lowest, highest] = [extreme(-1), extreme(1)];
  const overlap = estimates[lowest].high >= estimates[highest].low && "The confidence intervals do not separate these two points.";
  return { metric, sentences: [`Over the points, ${label} ranges from ${at(lowest)} to ${at(highest)}.`, overlap] };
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

/** `rows` are those of report_sweep_data.cpp. A difference omits the seeds for which only one design has a value. */
export function differenceSection(sweep, rows) {
  const column = ({ name, title, estimates }) => {
    const show = ({ point, baseline, metrics: { [name]: paired } }) => {
      if (!paired) return NO_VALUE;
      const text = paired.text + (paired.pairs < Math.max(estimates[point].size, estimates[baseline].size) ? ` (${counted(paired.pairs, "pair")})` : "");
      return signOf(paired) ? text : h("span", { class: "quiet" }, text);
    };
    const isZero = ({ metrics: { [name]: paired } }) => !paired || (paired.value === 0 && !paired.low && !paired.high);
    return { name: title, value: (row) => row.metrics[name]?.value, show, onlyInCsv: rows.every(isZero) };
  };

  const changeColumn = ({ name, label }) => {
    const changeOf = (row) => row.metrics[name]?.change;
    const show = (row) => (signOf(changeOf(row) ?? {}) ? changeOf(row).text : h("span", { class: "quiet" }, changeOf(row)?.text ?? NO_VALUE));
    return { name: `${label}, change [%]`, value: (row) => changeOf(row)?.value, show };
  };

  const compared = sweep.metrics.filter(({ name }) => rows.some((row) => row.metrics[name]));
  const columns = compared.map(column).flatMap((own, i) => (own.onlyInCsv ? [own] : [own, changeColumn(compared[i])]));
  const equal = columns.filter(({ onlyInCsv }) => onlyInCsv).map(({ name }) => name);
  return section("Differences between designs",
    h("p", { class: "quiet" }, "Each design minus the first design, paired by seed, with the 95% confidence interval. It is grey if that includes 0.",
      equal.length > 0 && ` The designs are equal in: ${equal.join(", ")}.`),
    table([...sweep.parameterColumns((row) => row.point), ...columns], rows, "differences"));
}
