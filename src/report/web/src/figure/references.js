// The expected values of a metric, which a sweep's `references` give for its points.
import { exactly, grouped } from "./axes.js";

/**
 * The references of one panel, each as { name, isFormula, rank, style, points }. `lines` hold the numbers of their points.
 * A reference that differs between the lines is drawn once for each, in its `style`. If the metric `x` has a reference of the
 * same name, as a published curve of latency against throughput does, that gives the x values.
 */
export function referenceLines(sweep, lines, x, y, omit) {
  const all = grouped(sweep.metrics.flatMap((metric) => metric.references), ({ name }) => name).map(([first]) => first);
  const fits = ({ log, min, max }, value) => value !== null && !(log && value <= 0) && !(value < min || value > max);

  return y.references.flatMap(({ name, is_formula: isFormula, values }) => {
    const ofX = x.references?.find((other) => other.name === name);
    const placeOf = (point) => (!ofX ? x.estimates[point].mean : ofX.values[point] === null ? null : ofX.values[point] / x.factor);
    const pointsOf = (line) => line.points.filter((point) => values[point] !== null).flatMap((point) => {
      const [place, value] = [placeOf(point), values[point] / y.factor];
      if (fits(x, place) && fits(y, value)) return [{ x: exactly(place), y: exactly(value) }];
      omit(`of the reference ${name} outside an axis`);
      return [];
    });

    const rank = all.map((other) => other.name).indexOf(name);
    const own = lines.map((line) => ({ name, isFormula, rank, style: line.style, points: pointsOf(line) }));
    const isShared = grouped(own, ({ points }) => JSON.stringify(points)).length === 1;
    return (isShared ? [{ ...own[0], style: undefined }] : own).filter(({ points }) => points.length > 0);
  });
}
