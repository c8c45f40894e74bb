// Plots over the time of a run. Each covers all units of work or all records, never a sample.
import { curve } from "./curve.js";
import { h } from "./dom.js";
import { count } from "./units.js";

export const seconds = (ns) => ns / 1e9;
export const spans = (faults) => faults.map((span) => span.map(seconds));

/** What `plot` returns if the page has all records of these names, and otherwise a note. Nothing without a trace. */
export function whole(trace, names, title, plot) {
  if (!trace) return null;
  return trace.hasAll(names) ? plot() : h("p", { class: "note" }, `“${title}” is left out, because the page has only a sample of its events.`);
}

export function shortenedNote(object, key, entries) {
  const cut = object.shortened?.[key];
  return cut && h("p", { class: "note" }, `The results list the first ${count(cut.listed)} of ${count(cut.total)} ${entries}. A run with --tables lists all.`);
}

/** How often something happened in each of equal parts of the run, a second. */
function rate(times, end, parts) {
  const counts = new Array(parts).fill(0);
  for (const time of times) counts[Math.min(Math.floor((time / end) * parts), parts - 1)]++;
  const part = seconds(end) / parts;
  return { x: counts.map((_, i) => (i + 0.5) * part), values: counts.map((count) => count / part) };
}

/** Points in the order of their times, or nothing: a curve through one point says nothing. */
export function points(title, name, found, faults) {
  if (found.length < 2) return null;
  found.sort((a, b) => a[0] - b[0]);
  return curve({
    title,
    x: { name: "time [s]", values: found.map(([time]) => seconds(time)) },
    y: name,
    lines: [{ name, values: found.map(([, value]) => value), dots: true }],
    faults: spans(faults),
  });
}

export function rates(title, named, faults) {
  const seen = named.filter(([, times]) => times.length);
  if (!seen.length) return null;
  // Parts so long that a regular rhythm does not beat against them.
  const parts = Math.min(60, Math.max(8, Math.floor(Math.min(...seen.map(([, times]) => times.length)) / 6)));
  const end = Math.max(...seen.map(([, times]) => times[times.length - 1]), 1);
  const lines = seen.map(([name, times]) => ({ name, ...rate(times, end, parts) }));
  return curve({ title, x: { name: "time [s]", values: lines[0].x }, y: "per second", lines, faults: spans(faults) });
}

export const timesOf = (trace, name) => {
  const times = [];
  const subject = trace.names.indexOf(name);
  if (subject > 0) for (const row of trace.rowsOf((one) => trace.subject[one] === subject && trace.is(one, "emitted"))) times.push(trace.time[row]);
  return times;
};

const stepAxis = (steps) => ({ name: "time [s]", values: steps.map((step) => step.at_s + step.length_s / 2) });

/** From the offer to the completion. `work` is one kind of the work ledger (src/report/work_plots.hpp). */
export function latencyPlot(title, work, faults) {
  if (!work) return null;
  if (work.latencies) return points(title, "latency [ms]", work.latencies.map(([end, latency]) => [end, latency / 1e6]), faults);
  const line = (name, key) => ({ name, values: work.steps.map((step) => (step[key] == null ? null : step[key] / 1e6)) });
  const lines = [line("mean of each interval", "latency_ns"), line("maximum of each interval", "latency_max_ns")];
  return curve({ title, x: stepAxis(work.steps), y: "latency [ms]", lines, faults: spans(faults) });
}

/** `names` label the lines of offered and of completed units, and of emitted records by their kind. */
export function throughputPlot(title, work, names, faults) {
  if (!work?.steps.length) return null;
  const { steps, records } = work;
  const lines = [
    { name: names.offered, values: steps.map((step) => step.begun_per_s) },
    { name: names.done, values: steps.map((step) => step.done_per_s) },
    { name: "failed", values: steps.map((step) => step.failed_per_s) },
    ...Object.entries(names.records ?? {}).map(([record, name]) => ({ name, values: (records[record] ?? []).map((all, i) => all / steps[i].length_s) })),
  ].filter((line) => line.name && line.values.some((value) => value > 0));
  return lines.length > 0 && curve({ title, x: stepAxis(steps), y: "per second", lines, faults: spans(faults) });
}
