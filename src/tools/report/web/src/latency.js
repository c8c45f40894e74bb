// Where the time of the work went: the parts of its latency, and the distribution of the latency.
import { curve } from "./curve.js";
import { listed } from "./cut.js";
import { elementOf, folded, h, isNarrow, section } from "./dom.js";
import { figure, figureNotes } from "./figure.js";
import { PARTS, barRows, currentPartKey, totalOf } from "./figure/latency_parts.js";
import { markup } from "./figure/markup.js";
import { PAGE_COLOURS, PRINT_COLOURS, plot } from "./figure/plot.js";
import { overlaid, unfinishedText } from "./plots.js";
import { count, counted, duration, timeUnit } from "./units.js";
import { busiestResources } from "./utilisation.js";
import { inWords, plottedWork, rankedKinds } from "./work.js";

const TIMERS_NAMED_MAX = 3;
const BAR_WIDTHS = { usual: 520, narrow: 360 };

/** The `waits` of a kind of work, if the run has measured them for some unit. */
export function waitsOf({ verdict }, kind) {
  const stored = verdict.work_timing?.[kind]?.waits;
  if (!stored?.mean_ns) return null;

  const current = ([, key]) => [key, Object.fromEntries(Object.entries(stored[key]).map(([part, time]) => [currentPartKey(part), time]))];
  const waits = { ...stored, ...Object.fromEntries(UNIT_GROUPS.map(current)) };
  return totalOf(waits.mean_ns) > 0 ? waits : null;
}

/** The groups of units for which `waits` has the parts, as [label, key]. */
export const UNIT_GROUPS = [["middle 10%", "median_ns"], ["mean", "mean_ns"], ["slowest 5%", "slowest_ns"]];

/** `given` are bars { label, parts } in nanoseconds. `notes` stand below them. */
export function partsFigure(kind, given, notes) {
  const title = `Parts of the latency of ${inWords(kind)}`;
  const { unit, factor } = timeUnit(Math.max(...given.map(({ parts }) => totalOf(parts))));
  const scaled = (parts, divisor) => Object.fromEntries(PARTS.map(({ key }) => [key, (parts[key] ?? 0) / divisor]));
  const barsIn = (divisor) => given.map(({ label, parts }) => ({ label, parts: scaled(parts, divisor) }));
  const view = { bars: barsIn(factor), label: "latency", unit, caption: title };
  const size = { width: isNarrow() ? BAR_WIDTHS.narrow : BAR_WIDTHS.usual };

  return figure(title, { drawing: () => markup(plot({ ...view, title, notes: notes.filter(Boolean) }, PRINT_COLOURS, size).tree), rows: () => barRows({ bars: barsIn(1e6), unit: "ms" }) },
    h("div", { class: "picture parts", role: "img", "aria-label": `${title}. The CSV file has the values.` }, elementOf(plot(view, PAGE_COLOURS, size).tree)),
    figureNotes(notes));
}

/** The table of work leaves out a warm-up, and a distribution does not. */
const warmUpText = (runs, kind) => runs.some((run) => run.after_warm_up?.[kind]) && "The figure covers the whole run, including the warm-up.";

/** The bars leave out a warm-up, except those of older results. */
export function partsWarmUpText(runs, kind) {
  const measured = runs.filter((run) => waitsOf(run, kind));
  return warmUpText(measured.filter((run) => !waitsOf(run, kind).from_ns), kind) ||
    (measured.some((run) => waitsOf(run, kind).from_ns) && "The bars leave out the warm-up.");
}

/** Says which units the bars leave out. `run` names one of two runs. */
export function partsOmissions({ units, walked, without_path: withoutPath }, run) {
  const bars = run ? `The bars of ${run}` : "The bars";
  return [withoutPath > 0 && `${bars} leave out ${counted(withoutPath, "unit")} without a path, such as unfinished ones.`,
    walked < units && `${bars} are estimated from ${count(walked)} of ${count(units)} paths.`];
}

/** The timers of several groups can have one name, and then their options tell them apart. */
function timerName({ name, option, length_ns: length }, timers) {
  const isUnique = timers.filter((other) => other.name === name).length === 1;
  return isUnique ? `\`${name}\`` : `\`${option ?? name}\`${length === undefined ? "" : ` (${duration(length)})`}`;
}

/** Names the timers and the reasons for `waiting` with the largest share of a bar. */
function partsRemarks({ timers, waiting = [], mean_ns: mean, slowest_ns: slowest }) {
  const share = (timer) => Math.max(timer.mean_ns / totalOf(mean), timer.slowest_ns / totalOf(slowest));
  const sentence = (title, entries, nameOf) => {
    const named = entries.filter((entry) => entry.mean_ns > 0).sort((a, b) => share(b) - share(a))
      .map((entry) => `${nameOf(entry)} takes ${duration(entry.mean_ns)} of the mean and ${duration(entry.slowest_ns)} of the slowest 5%`);
    return named.length > 0 && `${title}: ${listed(named, TIMERS_NAMED_MAX, "; ")}.`;
  };
  const waitingName = ({ waits_for: stage, ended_by: timer }) =>
    `the wait for ${stage ?? "something that no event names"}${timer ? ` (ended by \`${timer}\`)` : ""}`;
  return [sentence("Timers", timers, (timer) => timerName(timer, timers)), sentence("Waiting", waiting, waitingName),
    "The bars show where the time went, not what a change would save."];
}

/**
 * The corners of the staircase of a distribution (src/tools/report/page/work_plots.hpp), in milliseconds and in percent of the offered units.
 * It stays below 100 if some of them did not complete.
 */
function staircase(distribution, counts) {
  const [, completed] = distribution[distribution.length - 1];
  const total = completed + (counts ? counts.offered - counts.completed : 0);
  return distribution.flatMap(([latency, units], i) => [distribution[i - 1]?.[1] ?? 0, units].map((level) => [latency / 1e6, (100 * level) / total]));
}

/** The cumulative distribution of the latency in one run, or in several that have `names`. `works` has a kind of `work_plots` or nothing for each. */
export function distributionPlot(kind, runs, works, names = []) {
  const y = "completed within [%]";
  const counts = runs.map(({ verdict }) => verdict.work?.[kind]);
  const series = works.map((work, i) => ({ name: names[i] ?? y, points: work?.distribution.length ? staircase(work.distribution, counts[i]) : [], isBare: true }));
  const { values, lines } = overlaid(series);
  if (!values.length) return null;

  const MARGIN = 1.04; // keeps the last step off the frame
  const x = { name: "latency", unit: "ms", values, range: [0, MARGIN * values[values.length - 1]] };
  const ranks = works.map((work) => work?.ranks).find(Boolean);
  const notes = [...counts.map((own, i) => unfinishedText(own, names[i])), warmUpText(runs, kind),
    ranks && `A curve with many units has steps only at ${count(ranks)} ranks, which are denser in its tail.`];
  return curve({ title: `Distribution of the latency of ${inWords(kind)}`, x, y, yReach: 100, lines, notes });
}

function figuresOf(about, kind) {
  const waits = waitsOf(about, kind);
  const bars = waits && UNIT_GROUPS.map(([label, key]) => ({ label, parts: waits[key] }));
  return [
    waits && partsFigure(kind, bars, [...partsOmissions(waits), partsWarmUpText([about], kind), ...partsRemarks(waits)]),
    distributionPlot(kind, [about], [plottedWork(about)?.[kind]]),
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
