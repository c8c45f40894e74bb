// Plots over the time of a run. Each covers all units of work or all records, never a sample.
import { curve } from "./curve.js";
import { h } from "./dom.js";
import { converted } from "./fault_marks.js";
import { count, duration, ticks } from "./units.js";

export const seconds = (ns) => ns / 1e9;
export const inSeconds = (faults) => converted(faults, seconds);

/** What `plot` returns if the page has all records of these names, and otherwise a note. Nothing without a trace. */
export function whole(trace, names, title, plot) {
  if (!trace) return null;
  return trace.hasAll(names) ? plot() : h("p", { class: "note" }, `“${title}” is left out, because the page has only a sample of its events.`);
}

export function shortenedText(object, key, entries) {
  const cut = object.shortened?.[key];
  return cut && `The results list the first ${count(cut.listed)} of ${count(cut.total)} ${entries}. A run with --tables lists all.`;
}

export function shortenedNote(object, key, entries) {
  const text = shortenedText(object, key, entries);
  return text && h("p", { class: "note" }, text);
}

/** Says how many units a plot of latencies lacks. `counts` is one kind of the verdict's `work`, and `run` names one of two runs. */
export const unfinishedText = (counts, run) => counts?.completed < counts?.offered &&
  `${run ? `In ${run}, ` : ""}${count(counts.offered - counts.completed)} of ${count(counts.offered)} units did not complete.`;

const plottedPeriod = [0, 0];
let sharedUntilMax = Infinity;

export const endOfSteps = (steps) => Math.max(0, ...steps.map((step) => step.at_s + step.length_s));

/** Keeps the shared range of the time axes close to this time, in seconds. Call it before the first plot is made. */
export function limitSharedPeriod(until) {
  const OVERHANG_MAX = 1.1;
  sharedUntilMax = OVERHANG_MAX * until;
}

/** The x axis for ascending times in seconds. All such axes of the page share one range, except those that exceed its limit. */
export function timeAxis(values, until = values[values.length - 1] ?? 0) {
  if (until > sharedUntilMax) return { name: "time", unit: "s", values, range: [0, until] };
  plottedPeriod[1] = Math.max(plottedPeriod[1], until);
  return { name: "time", unit: "s", values, range: plottedPeriod };
}

export const middleOf = (step) => step.at_s + step.length_s / 2;
const stepAxis = (steps) => timeAxis(steps.map(middleOf), endOfSteps(steps));

/** Says how far a point of the rate plots can lie from the events that it counts. */
export const intervalText = (steps) => steps.length > 0 &&
  `Each rate is the mean of an interval of up to ${duration(1e9 * Math.max(...steps.map((step) => step.length_s)))}, and is drawn at its middle.`;

/** The rate of the ascending `times` in each step, per second. */
function rate(times, steps) {
  const counts = steps.map(() => 0);
  let step = 0;
  for (const time of times) {
    while (seconds(time) >= steps[step + 1]?.at_s) step++;
    counts[step]++;
  }
  return counts.map((all, i) => all / steps[i].length_s);
}

/** For a run without a work ledger. Steps of a round length suit the usual intervals of a workload. */
function roundSteps(series) {
  const wanted = Math.min(60, Math.max(8, Math.min(...series.map((times) => times.length)) / 6));
  const starts = ticks(0, Math.max(...series.map((times) => times[times.length - 1]), 1), wanted).map(seconds);
  return starts.map((start) => ({ at_s: start, length_s: starts[1] }));
}

/** Plots points in the order of their times. Returns null for fewer than two. */
export function points(title, name, found, faults, yUnit, notes) {
  if (found.length < 2) return null;
  found.sort((a, b) => a[0] - b[0]);
  return curve({
    title,
    x: timeAxis(found.map(([time]) => seconds(time))),
    y: name,
    yUnit,
    lines: [{ name, values: found.map(([, value]) => value), dots: true }],
    faults: inSeconds(faults),
    notes,
  });
}

/**
 * Puts several lines on one x axis. Each has `points` [x, y] in ascending order of x, and any other keys of a line of curve.js.
 * Returns the `values` of the axis, and the `lines`.
 */
export function overlaid(series) {
  const all = series.flatMap((line, owner) => line.points.map(([x, y]) => ({ owner, x, y }))).sort((a, b) => a.x - b.x);
  const lines = series.map((line, i) => ({ ...line, values: all.map(({ owner, y }) => (owner === i ? y : null)), spansGaps: true }));
  return { values: all.map(({ x }) => x), lines };
}

export function rates(title, named, faults, work) {
  const seen = named.filter(([, times]) => times.length);
  if (!seen.length) return null;
  const steps = work?.steps.length ? work.steps : roundSteps(seen.map(([, times]) => times));
  const lines = seen.map(([name, times, colour]) => ({ name, values: rate(times, steps), colour }));
  return curve({ title, x: stepAxis(steps), y: "per second", lines, faults: inSeconds(faults), notes: [intervalText(steps)] });
}

export const timesOf = (trace, name) => {
  const times = [];
  const subject = trace.names.indexOf(name);
  if (subject > 0) for (const row of trace.rowsOf((one) => trace.subject[one] === subject && trace.is(one, "emitted"))) times.push(trace.time[row]);
  return times;
};

/** Units that were offered together have a latency that only repeats the time of their completion. */
export function isDiagonal({ latencies, steps }) {
  const OFFERS_SHARE_MAX = 0.1;
  const completed = (some) => some.reduce((sum, step) => sum + step.done_per_s * step.length_s, 0);
  const lastOffer = steps.map((step) => step.begun_per_s > 0).lastIndexOf(true);
  if (completed(steps.slice(0, lastOffer)) > OFFERS_SHARE_MAX * completed(steps)) return false;
  if (!latencies) return steps.every((step, i) => i < Math.max(1, OFFERS_SHARE_MAX * steps.length) || step.begun_per_s === 0);
  const span = (times) => times.reduce((a, b) => Math.max(a, b), -Infinity) - times.reduce((a, b) => Math.min(a, b), Infinity);
  return span(latencies.map(([end, latency]) => end - latency)) <= OFFERS_SHARE_MAX * span(latencies.map(([end]) => end));
}

/** Plots the time from each offer to its completion. `work` is one kind of the work ledger (src/tools/report/page/work_plots.hpp). */
export function latencyPlot(title, work, counts, faults) {
  if (isDiagonal(work)) return null;
  const notes = [unfinishedText(counts)];
  if (work.latencies) return points(title, "latency", work.latencies.map(([end, latency]) => [end, latency / 1e6]), faults, "ms", notes);
  const line = (name, key) => ({ name, values: work.steps.map((step) => (step[key] == null ? null : step[key] / 1e6)) });
  const lines = [line("mean of each interval", "latency_ns"), line("maximum of each interval", "latency_max_ns")];
  return curve({ title, x: stepAxis(work.steps), y: "latency", yUnit: "ms", lines, faults: inSeconds(faults), notes });
}

function ratePlot(title, { steps }, all, faults) {
  const lines = all.filter((line) => line.values.some((value) => value > 0));
  return lines.length > 0 && curve({ title, x: stepAxis(steps), y: "per second", lines, faults: inSeconds(faults), notes: [intervalText(steps)] });
}

const recordLines = ({ steps, records }, names = {}) =>
  Object.entries(names).map(([record, name]) => ({ name, values: (records[record] ?? []).map((all, i) => all / steps[i].length_s) }));

/** `names` label the lines of emitted records by their kind. */
export const recordPlot = (title, work, names, faults) => work && ratePlot(title, work, recordLines(work, names), faults);

/** `done` labels the line of completed units, and `records` those of emitted records. The line of offers ends with the last one. */
export function throughputPlot(title, work, { done, records }, faults) {
  const { steps } = work;
  const last = steps.map((step) => step.begun_per_s > 0).lastIndexOf(true);
  return ratePlot(title, work, [
    { name: "offered", values: steps.map((step, i) => (i <= last || last === 0 ? step.begun_per_s : null)), colour: "--c1" },
    { name: done, values: steps.map((step) => step.done_per_s), colour: "--good" },
    { name: "failed", values: steps.map((step) => step.failed_per_s), colour: "--bad" },
    ...recordLines(work, records).map((line, i) => ({ ...line, colour: i ? "--c6" : "--c5" })),
  ], faults);
}
