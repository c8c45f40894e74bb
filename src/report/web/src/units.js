// Quantities for people.

const trimmed = (value, digits) => String(Number(value.toPrecision(digits)));

/** `4.029 ms` */
export function duration(ns, digits = 4) {
  const size = Math.abs(ns);
  if (size >= 1e9) return `${trimmed(ns / 1e9, digits)} s`;
  if (size >= 1e6) return `${trimmed(ns / 1e6, digits)} ms`;
  if (size >= 1e3) return `${trimmed(ns / 1e3, digits)} µs`;
  return `${ns} ns`;
}

/** A moment, exact enough to tell it from its neighbours. */
export const moment = (ns) => (ns < 1e9 ? `${(ns / 1e6).toFixed(3)} ms` : `${(ns / 1e9).toFixed(6)} s`);

export const count = (value) => value.toLocaleString("en").replaceAll(",", " ");

/** Steps for an axis: about `wanted` of them, at round numbers. */
export function ticks(from, until, wanted) {
  const rough = (until - from) / Math.max(wanted, 1);
  if (!(rough > 0)) return [from];
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 5, 10].map((factor) => factor * power).find((size) => size >= rough);
  const marks = [];
  for (let at = Math.ceil(from / step) * step; at <= until; at += step) marks.push(at);
  return marks;
}
