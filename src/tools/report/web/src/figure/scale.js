// The range, the ticks and the coordinates of one axis.
import { groupedTickLabel, ticks } from "../units.js";
import { exactly, grouped } from "./axes.js";

const TICKED_VALUES_MAX = 8; // of a parameter; with more, the ticks are at round numbers
const TICK_GAP = 26;

export const tenths = (value) => Math.round(10 * value) / 10;

/** All means and bars and the `target`, with a margin. A linear axis of a metric includes zero. If it is `bounded`, bars alone do not take it
 * below 0 or above 100%. */
function rangeOf(axis, estimates) {
  let [low, high] = axis.log || axis.isParameter ? [Infinity, -Infinity] : [0, 0];
  for (const { mean, low: from, high: until } of axis.target === undefined ? estimates : [...estimates, exactly(axis.target)]) {
    // On a logarithmic axis a bar that nearly reaches zero would take all the room, so it leaves the plot.
    low = Math.min(low, axis.log ? Math.max(from, mean / 2) : from);
    high = Math.max(high, until);
  }

  if (axis.bounded && estimates.every(({ mean }) => mean >= 0)) low = Math.max(low, 0);
  if (axis.bounded && axis.unit === "%" && estimates.every(({ mean }) => mean <= 100)) high = Math.min(high, 100);
  if (low > high) [low, high] = [axis.min ?? axis.max ?? 1, axis.min ?? axis.max ?? 10];
  if (!axis.numeric) return [axis.min ?? low - 0.5, axis.max ?? high + 0.5];

  [low, high] = [axis.min ?? low, axis.max ?? Math.max(high, axis.min ?? high)];
  const factor = low === high ? 2 : (high / low) ** 0.06;
  const margin = low === high ? Math.abs(low) / 2 || 1 : 0.06 * (high - low);
  if (axis.log) return [axis.min ?? low / factor, axis.max ?? high * factor];
  return [axis.min ?? (low === 0 && !axis.isParameter ? 0 : low - margin), axis.max ?? high + margin];
}

function logarithmicTicks(low, high, wanted) {
  const [first, last] = [Math.floor(Math.log10(low)), Math.ceil(Math.log10(high))];
  const decades = Math.log10(high / low);
  const factors = decades > wanted / 2 ? [1] : decades > wanted / 3 ? [1, 3] : [1, 2, 5];
  const marks = [];
  for (let power = first; power <= last; power += Math.ceil(decades / wanted))
    for (const factor of factors) marks.push(factor * 10 ** power);
  const inside = marks.filter((mark) => mark >= low && mark <= high);
  return inside.length >= 3 || decades > 1.5 ? inside : ticks(low, high, 5);
}

/** Maps the values of an axis to the coordinates from `start` to `end`, and back. `marks` are [value, label]. */
export function scaleOf(axis, estimates, start, end) {
  const [low, high] = rangeOf(axis, estimates);
  const [forth, back] = axis.log ? [Math.log, Math.exp] : [Number, Number];
  const [from, span] = [forth(low), forth(high) - forth(low)];
  const unclipped = (value) => start + ((forth(value) - from) / span) * (end - start);
  const at = (value) => tenths(unclipped(Math.min(Math.max(value, low), high)));

  const own = grouped(axis.numeric && !axis.isParameter ? [] : estimates.map(({ mean }) => mean), String).map(([mean]) => mean).sort((a, b) => a - b);
  const apart = own.every((value, i) => groupedTickLabel(value).length <= 6 && (i === 0 || at(value) - at(own[i - 1]) >= TICK_GAP / 1.5));
  const wanted = Math.min(8, Math.abs(end - start) / TICK_GAP);
  const values = !axis.numeric || (axis.isParameter && own.length <= TICKED_VALUES_MAX && apart) ? own
    : (axis.log ? logarithmicTicks : ticks)(low, high, wanted);

  return {
    contains: (value) => value >= low && value <= high,
    /** A value outside the range is put on its edge. */
    at,
    ends: [low, high],
    unclipped,
    valueAt: (place) => back(from + ((place - start) / (end - start)) * span),
    /** The distance between two categories. */
    step: (end - start) / span,
    marks: values.map((value) => [value, axis.numeric ? groupedTickLabel(value) : axis.values[value]]),
  };
}
