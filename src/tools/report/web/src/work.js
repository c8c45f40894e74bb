// The run's work by kind: its counts, its latency and its course over time.
import { folded, h, section } from "./dom.js";
import { olderPlots } from "./older_runs.js";
import { endOfSteps, latencyPlot, limitSharedPeriod, throughputPlot } from "./plots.js";
import { table } from "./table.js";
import { NO_VALUE, byteSize, counted, duration, rounded } from "./units.js";

export const inWords = (kind) => kind.replaceAll("_", " ");

/** The titles and lines that differ from the defaults of `plotsOf`. */
const LABELS = new Map([
  ["requests", { latency: "Request latency", rates: "Throughput", done: "completed requests" }],
  ["broadcasts", { latency: "Delivery latency" }],
  ["operations", { latency: "Operation latency" }],
  ["messages", { latency: "End-to-end latency", rates: "Message rates", done: "delivered",
    records: { retransmitted: "retransmitted", dead_lettered: "dead-lettered" } }],
]);

function plotsOf(kind, data, counts, faults) {
  const labels = { latency: `Latency of ${inWords(kind)}`, rates: `Throughput of ${inWords(kind)}`, done: "completed", ...LABELS.get(kind) };
  return [latencyPlot(labels.latency, data, counts, faults), throughputPlot(labels.rates, data, labels, faults)];
}

const [PLOTTED_UNITS_LEAST, FEW_UNITS] = [5, 8];

/** The `work_plots` of the kinds that have enough units for a course over time. */
export const plottedWork = ({ verdict, work_plots: work }) =>
  work && Object.fromEntries(Object.entries(work).filter(([kind]) => (verdict.work?.[kind]?.offered ?? Infinity) >= PLOTTED_UNITS_LEAST));

/** Sorts kinds of work for their plots: the measured kind first, unless it has few units. */
export function rankedKinds({ verdict }, kinds) {
  const rank = (kind) => (verdict.work?.[kind]?.offered >= FEW_UNITS ? 2 : 0) + Number(kind === verdict.performance?.kind);
  return [...kinds].sort((a, b) => rank(b) - rank(a));
}

/** Messages that only carry other work go on after its end, as heartbeats do. They must not stretch the plots of that work. */
export function limitPlotsToWork({ work_plots: work }) {
  const { messages, ...others } = work ?? {};
  const ends = Object.values(others).map(({ steps }) => endOfSteps(steps));
  if (messages && ends.length > 0) limitSharedPeriod(Math.max(...ends));
}

/** A row of plots for each kind. */
function plotRows(about, trace, faults) {
  const work = plottedWork(about);
  const kinds = rankedKinds(about, Object.keys(work ?? {}));
  const rows = work ? kinds.map((kind) => plotsOf(kind, work[kind], about.verdict.work?.[kind], faults)) : olderPlots(about.outcome, trace, faults);
  return rows.filter((plots) => plots.some(Boolean)).map((plots) => h("div", { class: "figures" }, plots));
}

/** As in the console, the figures are those after the warm-up if there is one. */
export function timingOf({ verdict, after_warm_up: totals }, kind) {
  const series = totals?.[kind];
  return series ? { ...series, completed_per_s: series.done_per_s } : verdict.work_timing?.[kind];
}

export const valueAt = (object, path) => path.split(".").reduce((inner, key) => inner?.[key], object);

/** A rate gets the unit that suits `like`, so that a difference can have the unit of its two values. */
export function figureText({ unit, share }, value, like = value) {
  if (value == null) return NO_VALUE;
  if (share) return `${rounded(100 * value, 4)}%`;
  if (unit === "B") return byteSize(value);
  if (unit === "1/s" && like > 0 && like < 0.001) return `${rounded(value * 3600, 4)}/h`; // as on the console
  return unit === "ns" ? duration(value) : rounded(value, unit ? 4 : 6) + ({ "1/s": "/s", s: " s" }[unit] ?? "");
}

/** The main figures of the outcomes and of the traffic. */
function otherFigures(about) {
  const present = about.main_figures.filter(({ path }) => typeof valueAt(about, path) === "number");
  return h("p", { class: "main-figures" }, present.map((figure, i) =>
    [i > 0 && " · ", h("span", {}, `${figure.label} ${figureText(figure, valueAt(about, figure.path))}`)]));
}

/** The columns of the console. The CSV file also has each count and the period of measurement. */
function workTable(about) {
  const rows = Object.entries(about.verdict.work ?? {}).map(([kind, counts]) => ({ kind, ...counts, timing: timingOf(about, kind) }));
  const others = ["failed", "cancelled", "expired", "refused", "open", "excused", "not_counted"];
  const remark = (row, name) => row[name] > 0 && h("div", { class: name === "failed" || name === "open" ? "bad" : "quiet" }, `${row[name]} ${inWords(name)}`);
  const measure = (name, read, unit = "ns") => {
    const value = (row) => row.timing && read(row.timing);
    return { name, unit, value, order: (row) => value(row) ?? -1, show: (row) => figureText({ unit }, value(row)) };
  };
  const latency = (name, key) => measure(name, (timing) => timing.latency_ns[key]);
  return rows.length > 0 && table([
    { name: "kind", value: (row) => inWords(row.kind) },
    { name: "completed", value: (row) => row.completed, show: (row) => h("div", {}, `${row.completed} of ${row.offered}`, others.map((name) => remark(row, name))) },
    measure("throughput", (timing) => timing.completed_per_s, "1/s"),
    latency("mean latency", "mean"), latency("median", "p50"), latency("p99", "p99"), latency("worst", "max"),
    measure("longest gap in service", (timing) => timing.longest_gap_ns),
    { ...measure("measured from", (timing) => timing.from_ns), onlyInCsv: Object.keys(about.after_warm_up ?? {}).length === 0 },
    { ...measure("until", (timing) => timing.until_ns), onlyInCsv: true },
    ...["offered", ...others].map((name) => ({ name, value: (row) => row[name] ?? 0, onlyInCsv: true })),
  ], rows, "work");
}

function neverOffered({ advisories = [] }) {
  const groups = advisories.map(({ values }) => values).filter((values) => values?.never_offered > 0);
  return groups.length > 0 && h("p", { class: "warn" }, "Never offered: ",
    groups.map((values) => `${counted(values.never_offered, "request")} of \`${values.group}\``).join(", "), ".");
}

/** The `main` section has the figures of all kinds and the plots of one, so that it fits on a screen. Older runs lack the figures. */
export function workSections(about, trace, faults) {
  const UNFOLDED_KINDS_MAX = 2;
  const [first, ...rest] = plotRows(about, trace, faults);
  const content = [workTable(about), otherFigures(about), neverOffered(about.verdict), first];
  return {
    main: section("Work", content),
    other: rest.length > 0 && section("Other work over time", rest.length > UNFOLDED_KINDS_MAX ? folded(`Show the plots of ${rest.length} further kinds`, rest) : rest),
  };
}
