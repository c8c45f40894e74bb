// Where the time of the work went: the parts of its latency, and the distribution of the latency.
import { curve } from "./curve.js";
import { elementOf, folded, h, isNarrow, section } from "./dom.js";
import { figure } from "./figure.js";
import { PARTS, barRows, totalOf } from "./figure/latency_parts.js";
import { markup } from "./figure/markup.js";
import { PAGE_COLOURS, PRINT_COLOURS, plot } from "./figure/plot.js";
import { overlaid } from "./plots.js";
import { count, counted, duration, timeUnit } from "./units.js";
import { busiestResources } from "./utilisation.js";
import { inWords, plottedWork, rankedKinds } from "./work.js";

const TIMERS_NAMED_MAX = 3;
const BAR_WIDTHS = { usual: 520, narrow: 360 };

/** The `waits` of a kind of work, if the run has measured them for some unit. */
export function waitsOf({ verdict }, kind) {
  const waits = verdict.work_timing?.[kind]?.waits;
  return waits?.mean_ns && totalOf(waits.mean_ns) > 0 ? waits : null;
}

/** The groups of units for which `waits` has the parts, as [label, key]. */
export const UNIT_GROUPS = [["median", "median_ns"], ["mean", "mean_ns"], ["slowest 5%", "slowest_ns"]];

/** `given` are bars { label, parts } in nanoseconds. `notes` stand below the figure. */
export function partsFigure(kind, given, ...notes) {
  const title = `Parts of the latency of ${inWords(kind)}`;
  const { unit, factor } = timeUnit(Math.max(...given.map(({ parts }) => totalOf(parts))));
  const scaled = (parts, divisor) => Object.fromEntries(PARTS.map(({ key }) => [key, parts[key] / divisor]));
  const barsIn = (divisor) => given.map(({ label, parts }) => ({ label, parts: scaled(parts, divisor) }));
  const view = { bars: barsIn(factor), label: "latency", unit, caption: title };
  const size = { width: isNarrow() ? BAR_WIDTHS.narrow : BAR_WIDTHS.usual };

  return figure(title, { drawing: () => markup(plot({ ...view, title }, PRINT_COLOURS, size).tree), rows: () => barRows({ bars: barsIn(1e6), unit: "ms" }) },
    h("div", { class: "picture parts", role: "img", "aria-label": `${title}. The CSV file has the values.` }, elementOf(plot(view, PAGE_COLOURS, size).tree)),
    notes);
}

/** Names the timers with the largest share of a bar, and says which units the bars leave out. */
function partsNotes({ timers, units, walked, without_path: withoutPath, mean_ns: mean, slowest_ns: slowest }) {
  const share = (timer) => Math.max(timer.mean_ns / totalOf(mean), timer.slowest_ns / totalOf(slowest));
  const longest = timers.filter((timer) => timer.mean_ns > 0).sort((a, b) => share(b) - share(a));
  const named = longest.slice(0, TIMERS_NAMED_MAX)
    .map((timer) => `\`${timer.name}\` takes ${duration(timer.mean_ns)} of the mean and ${duration(timer.slowest_ns)} of the slowest 5%`);
  if (longest.length > named.length) named.push(`\`conclave waits\` lists ${counted(longest.length - named.length, "further timer")}`);
  return h("p", { class: "quiet small" },
    named.length > 0 && `Timers: ${named.join("; ")}. `,
    withoutPath > 0 && `The bars leave out ${counted(withoutPath, "unit")} without a path, such as unfinished ones. `,
    walked < units && `They are estimated from ${count(walked)} of ${count(units)} paths. `,
    "The bars show where the time went, not what a change would save.");
}

/** The corners of the staircase of a distribution (src/tools/report/page/work_plots.hpp), in milliseconds and percent. */
function staircase(distribution) {
  const [, total] = distribution[distribution.length - 1];
  return distribution.flatMap(([latency, units], i) => [distribution[i - 1]?.[1] ?? 0, units].map((level) => [latency / 1e6, (100 * level) / total]));
}

/** The cumulative distribution of the latency. `runs` are { name, work }, with one kind of `work_plots` or nothing as `work`. */
export function distributionPlot(kind, runs) {
  const series = runs.map(({ name, work }) => ({ name, points: work?.distribution.length ? staircase(work.distribution) : [], isBare: true }));
  const { values, lines } = overlaid(series);
  if (!values.length) return null;

  const MARGIN = 1.04; // keeps the last step off the frame
  const x = { name: "latency", unit: "ms", values, range: [0, MARGIN * values[values.length - 1]] };
  const ranks = runs.map(({ work }) => work?.ranks).find(Boolean);
  return h("div", {}, curve({ title: `Distribution of the latency of ${inWords(kind)}`, x, y: "completed within [%]", lines }),
    ranks && h("p", { class: "quiet small" }, `A curve with many units has steps only at ${count(ranks)} ranks, which are denser in its tail.`));
}

function figuresOf(about, kind) {
  const waits = waitsOf(about, kind);
  const bars = waits && UNIT_GROUPS.map(([label, key]) => ({ label, parts: waits[key] }));
  return [
    waits && partsFigure(kind, bars, partsNotes(waits)),
    distributionPlot(kind, [{ name: "completed within [%]", work: plottedWork(about)?.[kind] }]),
  ].filter(Boolean);
}

/** The figures of the first kind of work and the busiest resources. The figures of the other kinds are folded. */
export function latencySection(about) {
  const kinds = rankedKinds(about, Object.keys(about.verdict.work_timing ?? {}));
  const [first, ...others] = kinds.map((kind) => ({ kind, figures: figuresOf(about, kind) })).filter(({ figures }) => figures.length > 0);
  const resources = busiestResources(about.verdict);
  const row = (figures) => h("div", { class: "figures" }, figures);
  return (first || resources) && section("Where the time went",
    row([first?.figures, resources]),
    others.length > 0 && folded(`Show the latency of ${others.map(({ kind }) => inWords(kind)).join(", ")}`, others.map(({ figures }) => row(figures))));
}
