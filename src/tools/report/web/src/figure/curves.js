// Figures in which each point of the sweep is a whole curve: a timeline, or a distribution.
// The steps of a curve are rows of the figure's table, each with a `place` and a `value`. Its corners are computed from them.
import { listed } from "../cut.js";
import { counted, inSuitableUnit } from "../units.js";
import { exactly, grouped, shownAs } from "./axes.js";
import { hasMark, markName } from "./estimates.js";
import { pointName, varyingAmong } from "./lines.js";

const CURVES_NAMED_MAX = 4;

/** The series as an axis whose estimates are its entries at one point. */
const entriesAt = (series, point) => shownAs({ ...series, numeric: true, stored: series.entries.map(({ estimates }) => estimates[point]) });

/**
 * Each value of a time series holds for its step, which needs the next time as its end. All runs have that time until one is
 * cut off, because report/sweeps/finished_steps.hpp extends the finished ones. Without an `x`, the entries are counted from 0.
 */
function timelineSteps(x, y, point) {
  const places = {};
  if (x.entries) entriesAt(x, point).estimates.forEach(({ mean }, i) => (places[x.entries[i].index] = mean));
  const placeOf = (index) => (x.entries ? places[index] ?? null : index);
  const runsOf = ({ estimates }) => estimates[point][0];
  const steps = x.isTime ? x.entries.filter((entry) => runsOf(entry) === runsOf(x.entries[0])).length - 1 : Infinity;

  return entriesAt(y, point).estimates.map((value, i) => ({ value, index: y.entries[i].index }))
    .map(({ value, index }) => ({ value, index, place: placeOf(index), until: placeOf(index + 1) }))
    .filter(({ value, index, place }) => index < steps && value.mean !== null && place !== null);
}

function timelineCorners(steps, x, y) {
  const shown = steps.filter(({ value }) => !y.log || value.mean > 0);
  return shown.flatMap(({ value, index, place, until }, i) => [
    { x: exactly(place), y: value, afterGap: i === 0 || shown[i - 1].index !== index - 1 },
    ...(x.isTime ? [{ x: exactly(until), y: value }] : [])]);
}

/** The buckets of all runs of a point, as [end in ns, count]. */
const pooled = (histogram, point) =>
  histogram.entries.map(({ index, estimates }) => [index, Math.round(estimates[point][0] * estimates[point][1])]).filter(([, count]) => count > 0);

/** The share of the units that took longer than the end of each bucket. */
function distributionSteps(x, _, point) {
  const buckets = pooled(x, point);
  const size = buckets.reduce((sum, [, count]) => sum + count, 0);
  const { marks } = entriesAt(x, point).estimates[0];
  let left = size;
  return buckets.map(([end, count]) => ({ place: end / x.factor, value: { ...exactly((100 * (left -= count)) / size), size, marks } }));
}

/** The curve falls at each step, and at the last one down to the frame. */
const distributionCorners = (steps) => steps.flatMap(({ place, value }, i) =>
  [i > 0 ? steps[i - 1].value : { ...value, mean: 100, low: 100, high: 100 }, value].map((y) => ({ x: exactly(place), y })));

/** The choices of viewOf() for a figure whose axes are series. `x` may be missing. */
export function curveChoices(sweep, x, ys, points) {
  const axis = (given) => ({ numeric: true, bounded: true, ...given, title: given.unit ? `${given.label} [${given.unit}]` : given.label });
  if (x?.shape !== "histogram") {
    const across = x ?? sweep.series.find((series) => series.isTime) ?? { label: "entry" };
    const others = sweep.series.filter(({ name, shape }) => name !== across.name && shape === (across.shape ?? shape) && shape !== "histogram");
    return { kind: "timeline", stepsOf: timelineSteps, cornersOf: timelineCorners, x: axis({ ...across, isParameter: true }), ys: (ys ?? others).map(axis) };
  }

  const ends = points.flatMap((point) => pooled(x, point)).map(([end]) => end).sort((a, b) => a - b);
  const { unit, factor } = inSuitableUnit({ value: ends[ends.length >> 1], unit: "ns", factor: 1 });
  const log = x.log ?? (x.min !== 0 && x.target !== 0 && ends[ends.length - 1] >= 50 * ends[0]);
  return {
    kind: "distribution", stepsOf: distributionSteps, cornersOf: distributionCorners,
    x: axis({ ...x, log, ...(!x.unit && { unit: unit.replace("us", "µs"), factor }) }),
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
  return ` (${listed(some.map((point) => pointName(varying, point)), CURVES_NAMED_MAX, "; ")})`;
}

/** A curve has no markers, so the sentences carry its marks. `curves` are { point, y, steps, corners }. */
export function curveOmissions(sweep, points, x, curves) {
  const having = (test) => points.filter((point) => curves.some((curve) => curve.point === point && test(curve)));
  const isMarked = (letter) => ({ point, y }) => hasMark(entriesAt(y.entries ? y : x, point).estimates[0], letter);
  const lacksTimes = ({ faults }) => !faults || faults.some((fault) => !("from_s" in fault));
  return [
    ...Object.keys(sweep.meanings).map((letter) => [having(isMarked(letter)), `the mark ${letter} (${markName(sweep, letter)})`]),
    [having(({ y, steps }) => y.log && y.entries && steps.some(({ value }) => value.mean <= 0)), "steps at or below zero, which a logarithmic axis omits"],
    [having(({ corners }) => corners.length === 0), "no value that the axes can show"],
    [x.isTime && having(({ point }) => lacksTimes(sweep.points[point])), "faults that are not marked, because their times are not known"],
  ].filter(([some]) => some && some.length > 0).map(([some, what]) =>
    `${counted(some.length, "curve")}${curveNames(sweep, some, points)} ${some.length === 1 ? "has" : "have"} ${what}.`);
}
