// The expected values of a metric, which a sweep's `references` give for its points.
import { exactly, grouped } from "./axes.js";

/** Near a pole a formula would take the whole axis, so only values up to this multiple of those at its points extend the axis. */
const CURVE_REACH = 2;

/** The formula's samples strictly between two points as { share, value }, where `share` is the fraction of the way; or null. */
function samplesBetween(reference, along, from, until) {
  const curve = reference?.curves.find(({ parameter, points }) =>
    parameter === along.path && points.indexOf(from) >= 0 && points.indexOf(until) >= 0);
  if (!curve) return null;

  const [low, high] = [from, until].map((point) => curve.places[curve.points.indexOf(point)]);
  const samples = curve.samples.filter(([place]) => place > low && place < high);
  return { isApproximate: curve.is_approximate, samples: samples.map(([place, value]) => ({ share: (place - low) / (high - low), value })) };
}

/**
 * The references of one panel, each as { name, isFormula, rank, style, points, curve, extent }. `lines` hold the numbers of their
 * points, in the order of `along`. A reference that differs between the lines is drawn once for each, in its `style`. If the metric
 * `x` has a reference of the same name, as a published curve of latency against throughput does, that gives the x values.
 *
 * The `curve` of a formula runs through its `points`, and has null where it is undefined. The axes must contain its `extent`.
 * `notes` has the functions omit(reason) and remark(sentence).
 */
export function referenceLines(sweep, lines, { x, y, along }, notes) {
  const all = grouped(sweep.metrics.flatMap((metric) => metric.references), ({ name }) => name).map(([first]) => first);
  const fits = ({ log, min, max }, value) => value !== null && !(log && value <= 0) && !(value < min || value > max);
  const located = (place, value) => (fits(x, place) && fits(y, value) ? { x: exactly(place), y: exactly(value) } : null);
  const scaled = (value, { factor }) => (value === null ? null : value / factor);

  return y.references.flatMap((reference) => {
    const { name, is_formula: isFormula, values } = reference;
    const ofX = x.references?.find((other) => other.name === name);
    const placeOf = (point) => (ofX ? scaled(ofX.values[point], x) : x.estimates[point].mean);
    const locate = (point) => located(placeOf(point), scaled(values[point], y));

    const between = (from, until) => {
      const [start, end] = [placeOf(from), placeOf(until)];
      if (start === null || end === null || values[from] === null || values[until] === null) return [];
      const [own, across] = [reference, ofX].map((each) => samplesBetween(each, along, from, until));
      if (!own) notes.remark(`The formula ${name} is drawn as straight pieces between its values at the points.`);
      if (own?.isApproximate) notes.remark(`Between the points, the formula ${name} takes the other parameters to change linearly.`);

      const placeAt = (share, i) => (across?.samples[i] ? scaled(across.samples[i].value, x) : start + share * (end - start));
      return (own?.samples ?? []).map(({ share, value }, i) => located(placeAt(share, i), scaled(value, y)));
    };

    const lineOf = (line) => {
      const placed = line.points.filter((point) => values[point] !== null).map(locate);
      for (const point of placed) if (!point) notes.omit(`of the reference ${name} outside an axis`);
      const points = placed.filter(Boolean);

      const isJoined = isFormula && x.numeric && !along.sampled;
      const curve = !isJoined ? [] : line.points.flatMap((point, i) => [...(i > 0 ? between(line.points[i - 1], point) : []), locate(point)]);
      const reach = CURVE_REACH * points.reduce((most, point) => Math.max(most, Math.abs(point.y.mean)), 0);
      const extent = curve.filter((point) => point && (reach === 0 || Math.abs(point.y.mean) <= reach)).map((point) => point.y);
      return { name, isFormula, rank: all.map((other) => other.name).indexOf(name), style: line.style, points, curve, extent };
    };

    const own = lines.map(lineOf);
    const isShared = grouped(own, ({ points, curve }) => JSON.stringify([points, curve])).length === 1;
    return (isShared ? [{ ...own[0], style: undefined }] : own).filter(({ points }) => points.length > 0);
  });
}

/** Table columns with the value of each reference of these metrics, and the result's deviation from it. */
export const referenceColumns = (metrics) => metrics.flatMap(({ label, title, factor, references }) =>
  references.flatMap(({ name, values, deviations }) => [
    { name: `${title}, ${name}`, value: (point) => (values[point] === null ? null : values[point] / factor) },
    { name: `${label}, deviation from ${name} [%]`, value: (point) => (deviations[point] === null ? null : 100 * deviations[point]) },
  ]));
