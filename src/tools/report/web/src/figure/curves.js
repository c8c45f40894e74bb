// Figures in which each point of the sweep is a whole curve: a timeline, or a distribution.
import { counted, inSuitableUnit } from "../units.js";
import { exactly, grouped, shownAs } from "./axes.js";
import { pointName, varyingAmong } from "./lines.js";

const CURVES_NAMED_MAX = 4;

/** The series as an axis whose estimates are its entries at one point. */
const entriesAt = (series, point) => shownAs({ ...series, numeric: true, stored: series.entries.map(({ estimates }) => estimates[point]) });

/**
 * Each value of a time series holds for its step, which needs the next time as its end. All runs have that time until one is
 * cut off, because report/sweeps/finished_steps.hpp extends the finished ones. Without an `x`, the entries are counted from 0.
 */
function timelineCurve(x, y, point) {
  const places = {};
  if (x.entries) entriesAt(x, point).estimates.forEach(({ mean }, i) => (places[x.entries[i].index] = mean));
  const placeOf = (index) => (x.entries ? places[index] ?? null : index);
  const runsOf = ({ estimates }) => estimates[point][0];
  const steps = x.isTime ? x.entries.filter((entry) => runsOf(entry) === runsOf(x.entries[0])).length - 1 : Infinity;

  const corners = [];
  entriesAt(y, point).estimates.forEach((estimate, i) => {
    const { index } = y.entries[i];
    if (index >= steps || estimate.mean === null || placeOf(index) === null || (y.log && estimate.mean <= 0)) return;
    const afterGap = corners.length === 0 || corners[corners.length - 1].index !== index - 1;
    corners.push({ x: exactly(placeOf(index)), y: estimate, index, afterGap });
    if (x.isTime) corners.push({ x: exactly(placeOf(index + 1)), y: estimate, index, isEnd: true });
  });
  return corners.filter((corner) => !x.log || corner.x.mean > 0);
}

/** The buckets of all runs of a point, as [end in ns, count]. */
const pooled = (histogram, point) =>
  histogram.entries.map(({ index, estimates }) => [index, Math.round(estimates[point][0] * estimates[point][1])]).filter(([, count]) => count > 0);

/** The share of the units that took longer than each latency. It ends at the last bucket, where it falls to zero. */
function distributionCurve(x, _, point) {
  const buckets = pooled(x, point);
  const size = buckets.reduce((sum, [, count]) => sum + count, 0);
  let left = size;
  return buckets.flatMap(([end, count]) => {
    const corner = (units, isEnd) => ({ x: exactly(end / x.factor), y: { ...exactly((100 * units) / size), size }, isEnd });
    const corners = [corner(left, false), corner((left -= count), true)];
    return corners.filter(({ x: { mean }, y }) => y.mean > 0 && (mean > 0 || !x.log));
  });
}

/** The choices of viewOf() for a figure whose axes are series. `x` may be missing. */
export function curveChoices(sweep, x, ys, points) {
  const axis = (given) => ({ numeric: true, bounded: true, ...given, title: given.unit ? `${given.label} [${given.unit}]` : given.label });
  if (x?.shape !== "histogram") {
    const across = x ?? sweep.series.find((series) => series.isTime) ?? { label: "entry" };
    const others = sweep.series.filter(({ name, shape }) => name !== across.name && shape === (across.shape ?? shape) && shape !== "histogram");
    return { kind: "timeline", curveOf: timelineCurve, x: axis({ ...across, isParameter: true }), ys: (ys ?? others).map(axis) };
  }

  const ends = points.flatMap((point) => pooled(x, point)).map(([end]) => end).sort((a, b) => a - b);
  const { unit, factor } = inSuitableUnit({ value: ends[ends.length >> 1], unit: "ns", factor: 1 });
  const log = x.log ?? (x.min !== 0 && x.target !== 0 && ends[ends.length - 1] >= 50 * ends[0]);
  return {
    kind: "distribution", curveOf: distributionCurve, x: axis({ ...x, log, ...(!x.unit && { unit: unit.replace("us", "µs"), factor }) }),
    ys: [axis({ label: "share that took longer", unit: "%", log: true })],
  };
}

/** The distinct faults of these points that have a time, in the unit of `x`. */
export function faultsOf(sweep, points, x) {
  const faults = x.isTime ? points.flatMap((point) => sweep.points[point].faults ?? []).filter((fault) => "from_s" in fault) : [];
  return grouped(faults, JSON.stringify)
    .map(([fault]) => ({ name: fault.name, from: fault.from_s / x.factor, until: (fault.until_s ?? fault.from_s) / x.factor }));
}

/** The values that tell the curves of the points `some` from the others of `points`, in brackets. Empty if there are no others. */
function curveNames(sweep, some, points) {
  if (some.length === points.length) return "";
  const varying = varyingAmong(sweep, points);
  const names = some.slice(0, CURVES_NAMED_MAX).map((point) => pointName(varying, point));
  return ` (${names.join("; ")}${some.length > names.length ? `; and ${some.length - names.length} more` : ""})`;
}

/** A curve has no markers, so the sentences carry the caveats of its point. */
export function curveOmissions(sweep, points, x, ys) {
  const having = (test) => points.filter((point) => test(sweep.points[point], point));
  const losesSteps = (y, point) => y.log && y.entries && entriesAt(y, point).estimates.some(({ mean }) => mean !== null && mean <= 0);
  return [
    [having((point) => point.failed), "failed runs"],
    [having((point) => point.saturated), "a growing backlog"],
    [[x, ...ys].some((axis) => axis.is_duration && !axis.isTime) && having((point) => point.incomplete), "work left undone, which latencies omit"],
    [having((_, point) => ys.some((y) => losesSteps(y, point))), "steps at or below zero, which a logarithmic axis omits"],
    [x.isTime && having(({ faults }) => !faults || faults.some((fault) => !("from_s" in fault))),
      "faults that are not marked, because their times are not known"],
  ].filter(([some]) => some && some.length > 0).map(([some, what]) =>
    `${counted(some.length, "curve")}${curveNames(sweep, some, points)} ${some.length === 1 ? "has" : "have"} ${what}.`);
}
