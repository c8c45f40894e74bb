// Means with confidence intervals.
import { rounded } from "./units.js";

/** Student's t for a two-sided 95% interval, by degrees of freedom from 1. */
const T95 = [
  12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228, 2.201, 2.179, 2.16, 2.145, 2.131,
  2.12, 2.11, 2.101, 2.093, 2.086, 2.08, 2.074, 2.069, 2.064, 2.06, 2.056, 2.052, 2.048, 2.045, 2.042];

/**
 * The mean, the number of values, and the half-width of the confidence interval, which is null for a single value.
 * NaN is a missing value.
 */
export function meanOf(values) {
  const known = values.filter((value) => !Number.isNaN(value));
  const size = known.length;
  if (!size) return { mean: null, half: null, size };
  const mean = known.reduce((sum, value) => sum + value, 0) / size;
  if (size === 1) return { mean, half: null, size };
  if (known.every((value) => value === known[0])) return { mean: known[0], half: 0, size }; // without rounding noise
  const variance = known.reduce((sum, value) => sum + (value - mean) ** 2, 0) / (size - 1);
  return { mean, half: (T95[size - 2] ?? 1.96 + 2.46 / (size - 1)) * Math.sqrt(variance / size), size };
}

/** `4.029 ± 0.12` */
export const estimateText = ({ mean, half }) => (mean === null ? "–" : rounded(mean, 4) + (half ? ` ± ${rounded(half, 3)}` : ""));
