// The run's work by kind: its counts, its latency and its course over time.
import { h, section } from "./dom.js";
import { olderPlots } from "./older_runs.js";
import { latencyPlot, throughputPlot } from "./plots.js";
import { table } from "./table.js";
import { counted, duration, rounded } from "./units.js";

const inWords = (kind) => kind.replaceAll("_", " ");

/** The titles and lines that differ from the defaults of `plotsOf`. */
const LABELS = new Map([
  ["requests", { latency: "Request latency", rates: "Throughput", done: "completed requests" }],
  ["broadcasts", { latency: "Delivery latency" }],
  ["operations", { latency: "Operation latency" }],
  ["messages", { latency: "End-to-end latency", rates: "Message rates", done: "delivered",
    records: { retransmitted: "retransmitted", dead_lettered: "dead-lettered" } }],
]);

function plotsOf(kind, data, faults) {
  const labels = { latency: `Latency of ${inWords(kind)}`, rates: `Throughput of ${inWords(kind)}`, done: "completed", ...LABELS.get(kind) };
  return [latencyPlot(labels.latency, data, faults), throughputPlot(labels.rates, data, labels, faults)];
}

const FEW_UNITS = 8;

/** A row of plots for each kind: the measured kind first, unless it has few units. A single unit has no course over time. */
function plotRows({ verdict, outcome, work_plots: work }, trace, faults) {
  const rank = (kind) => (verdict.work?.[kind]?.offered >= FEW_UNITS ? 2 : 0) + Number(kind === verdict.performance?.kind);
  const kinds = Object.keys(work ?? {}).filter((kind) => verdict.work?.[kind]?.offered !== 1).sort((a, b) => rank(b) - rank(a));
  const rows = work ? kinds.map((kind) => plotsOf(kind, work[kind], faults)) : olderPlots(outcome, trace, faults);
  return rows.filter((plots) => plots.some(Boolean)).map((plots) => h("div", { class: "figures" }, plots));
}

/** As in the console, the figures are those after the warm-up if there is one. */
function timingOf({ verdict, after_warm_up: totals }, kind) {
  const series = totals?.[kind];
  return series ? { ...series, completed_per_s: series.done_per_s } : verdict.work_timing?.[kind];
}

function workTable(about) {
  const rows = Object.entries(about.verdict.work ?? {}).map(([kind, counts]) => ({ kind, ...counts, timing: timingOf(about, kind) }));
  const units = (name) => ({ name, value: (row) => row[name] ?? 0 });
  const undone = (name) => ({ ...units(name), show: (row) => h("span", { class: row[name] > 0 ? "bad" : null }, String(row[name])) });
  const measure = (name, read, text, unit) => {
    const value = (row) => row.timing && read(row.timing);
    return { name, unit, value, show: (row) => (value(row) == null ? "–" : text(value(row))) };
  };
  const time = (name, read) => measure(name, read, duration, "ns");
  return rows.length > 0 && table([
    { name: "kind", value: (row) => inWords(row.kind) },
    units("offered"),
    units("completed"),
    undone("failed"),
    ...["cancelled", "expired", "refused"].filter((name) => rows.some((row) => row[name] > 0)).map(units),
    undone("open"),
    measure("completed per second", (timing) => timing.completed_per_s, (rate) => rounded(rate, 4)),
    time("median latency", (timing) => timing.latency_ns.p50),
    time("99th percentile", (timing) => timing.latency_ns.p99),
    time("maximum", (timing) => timing.latency_ns.max),
    time("measured from", (timing) => timing.from_ns),
    time("until", (timing) => timing.until_ns),
  ], rows, "work");
}

function neverOffered({ advisories = [] }) {
  const groups = advisories.map(({ values }) => values).filter((values) => values?.never_offered > 0);
  return groups.length > 0 && h("p", { class: "warn" }, "Never offered: ",
    groups.map((values) => `${counted(values.never_offered, "request")} of \`${values.group}\``).join(", "), ".");
}

/** The `main` section has the figures of all kinds and the plots of one, so that it fits on a screen. Older runs lack the figures. */
export function workSections(about, trace, faults) {
  const [first, ...rest] = plotRows(about, trace, faults);
  const content = [workTable(about), neverOffered(about.verdict), first];
  return { main: content.some(Boolean) && section("Work", content), other: rest.length > 0 && section("Other work over time", rest) };
}
