// Formats and parses quantities.

const trimmed = (value, digits) => String(Number(value.toPrecision(digits)));

const HOURS_FROM_NS = 1e13; // seconds would need more than four digits

/** The `unit` in which the console shows a time, and its `factor` in nanoseconds. */
export function timeUnit(ns) {
  if (Math.abs(ns) >= HOURS_FROM_NS) return { unit: "h", factor: UNITS.h };
  const { unit, factor } = inSuitableUnit({ value: Math.abs(ns), unit: "ns", factor: 1 });
  return { unit: unit.replace("us", "µs"), factor };
}

/** The text for a figure that was not measured. */
export const NO_VALUE = "–";

/** `4.029 ms` or `3.5 h` */
export function duration(ns) {
  if (ns == null) return NO_VALUE;
  const { unit, factor } = timeUnit(ns);
  return `${unit === "h" ? rounded(ns / factor, 3) : trimmed(ns / factor, 4)} ${unit}`;
}

/** A moment, exact enough to tell it from its neighbours. */
export const moment = (ns) => (ns > 0 && ns < 1e9 ? `${Number((ns / 1e6).toFixed(3))} ms` : `${Number((ns / 1e9).toFixed(6))} s`);

/** Digits are not grouped, as on the console, whose sentences the page also shows. */
export const count = (value) => String(Number(value.toFixed(3)));

/** `214.6 MB` */
export function byteSize(bytes) {
  const { unit, factor } = inSuitableUnit({ value: bytes, unit: "B", factor: 1 });
  return `${rounded(bytes / factor, 4)} ${unit}`;
}

/** Steps for an axis: about `wanted` of them, at round numbers. */
export function ticks(from, until, wanted) {
  const rough = (until - from) / Math.max(wanted, 1);
  if (!(rough > 0)) return [from];
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 5, 10].map((factor) => factor * power).find((size) => size >= rough);
  const marks = [];
  for (let i = Math.ceil(from / step); i * step <= until && marks.length < 100; i++) marks.push(i * step);
  return marks;
}

/** The ticks of a period in nanoseconds, as [time, label]. They are round in one unit, and have the digits that tell them apart. */
export function timeTicks(from, until, wanted) {
  const { unit, factor } = timeUnit(until);
  return ticks(from / factor, until / factor, wanted).map((value) => [value * factor, `${trimmed(value, 14)} ${unit}`]);
}

/** `12345` or `0.1235`: `digits` significant digits, but never fewer than the integer part has. */
export function rounded(value, digits) {
  if (value == null) return NO_VALUE;
  return Math.abs(value) >= 10 ** (digits - 1) ? count(Math.round(value)) : trimmed(value, digits);
}

/** The label of a tick, without the noise of floating-point arithmetic. */
export const tickLabel = (value) => (Math.abs(value) >= 1e4 ? count(value) : trimmed(value, 10));

/** A sweep's figure stands alone, and its axes often span many powers of ten. */
export const groupedTickLabel = (value) =>
  (Math.abs(value) >= 1e4 ? count(value).replace(/\d(?=(\d{3})+(\.|$))/g, (digit) => digit + " ") : tickLabel(value));

const UNITS = {
  "": 1, "%": 0.01,
  ns: 1, us: 1e3, ms: 1e6, s: 1e9, min: 60e9, h: 3600e9,
  B: 1, kB: 1e3, MB: 1e6, GB: 1e9, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30,
  bps: 1, kbps: 1e3, Mbps: 1e6, Gbps: 1e9, Tbps: 1e12,
  f: 1, kf: 1e3, Mf: 1e6, Gf: 1e9, Tf: 1e12,
  "/s": 1, "/min": 1 / 60, "/h": 1 / 3600,
};

/** A quantity as a scenario writes it: its `value` in the base unit, and the `unit` and its `factor`. Null for other text. */
export function parseQuantity(text) {
  const [, above, below] = String(text).match(/^(\d+)\/([1-9]\d*)$/) || [];
  if (below) return { value: above / below, unit: "%", factor: UNITS["%"] };
  const [, number, unit] = String(text).match(/^([+-]?\d*\.?\d+(?:e[+-]?\d+)?)\s*(\/?[a-zA-Z%]*)$/) || [];
  return typeof UNITS[unit] === "number" ? { value: Number(number) * UNITS[unit], unit, factor: UNITS[unit] } : null;
}

const UNIT_SCALES = [["ns", "us", "ms", "s"], ["B", "kB", "MB", "GB"], ["bps", "kbps", "Mbps", "Gbps"], ["f", "kf", "Mf", "Gf"]];

/** The quantity in the largest unit of its kind that it reaches. */
export function inSuitableUnit(given) {
  const unit = UNIT_SCALES.find((scale) => scale.includes(given.unit))?.filter((each) => UNITS[each] <= given.value).pop();
  return unit ? { ...given, unit, factor: UNITS[unit] } : given;
}

export const quantity = (text) => parseQuantity(text)?.value ?? null;

export const counted = (number, noun) => `${count(number)} ${noun}${number === 1 ? "" : "s"}`;

/**
 * The size and the direction of changes that have one sign, as in `20% to 31% lower`. Each is [change in per cent, baseline]. From a
 * factor of 2 on, it is `540 times lower`, because the per cents of large decreases all look alike.
 */
export function changeText(...changes) {
  const sizeOf = ([percent, baseline]) => {
    const ratio = 1 + percent / 100;
    const factor = Math.max(ratio, 1 / ratio);
    return baseline > 0 && ratio > 0 && factor >= 2 ? `${rounded(factor, 2)} times` : `${rounded(Math.abs(percent), 2)}%`;
  };
  const sizes = changes.sort(([a], [b]) => Math.abs(a) - Math.abs(b)).map(sizeOf);
  return `${rangeText(sizes)} ${changes[0][0] < 0 ? "lower" : "higher"}`;
}

/** The first and the last of some texts, as in `2 ms to 5 ms`, or only one if they are equal. */
export const rangeText = (texts) => (texts[0] === texts[texts.length - 1] ? texts[0] : `${texts[0]} to ${texts[texts.length - 1]}`);

const decimalsFor = (value, digits) => (value === 0 ? 0 : Math.min(Math.max(digits - 1 - Math.floor(Math.log10(Math.abs(value))), 0), 12));

/** Rounds an exact tie to an even digit, as C++ does. toFixed() would round it away from zero. */
function withDecimals(value, decimals) {
  const isTie = Math.abs(value * Math.pow(2, decimals + 1)) % 2 === 1;
  const even = isTie && value.toFixed(decimals + 1).match(/^(.*[02468])\.?5$/);
  return even ? even[1] : value.toFixed(decimals);
}

/** `4.03 ± 0.12`, or `96.7 [83.3, 99.4]` if the interval is not symmetric. It rounds as estimate_text() of sweep/statistics/comparison.cpp does. */
export function estimateText({ mean, half, low, high }) {
  if (mean === null) return NO_VALUE;
  const spread = half || (high - low) / 2;
  const isWhole = Math.abs(mean - Math.round(mean)) <= 1e-12 * Math.abs(mean);
  const decimals = spread > 0 ? Math.min(decimalsFor(spread, 2), decimalsFor(Math.max(Math.abs(mean), spread), 4)) : isWhole ? 0 : decimalsFor(mean, 4);
  const text = (value) => withDecimals(value, decimals);
  return text(mean) + (half ? ` ± ${text(half)}` : spread > 0 ? ` [${text(low)}, ${text(high)}]` : "");
}
