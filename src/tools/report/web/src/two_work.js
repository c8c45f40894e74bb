// The work of two runs side by side: its figures in a table, and its plots on common axes.
import { curve } from "./curve.js";
import { folded, h, section } from "./dom.js";
import { faultIntervals } from "./fault_intervals.js";
import { UNIT_GROUPS, distributionPlot, partsFigure, partsOmissions, partsWarmUpText, waitsOf } from "./latency.js";
import { endOfSteps, inSeconds, intervalText, isDiagonal, middleOf, overlaid, seconds, unfinishedText } from "./plots.js";
import { table } from "./table.js";
import { NO_VALUE, changeText } from "./units.js";
import { figureText, inWords, rankedKinds, timingOf, valueAt } from "./work.js";

export const RUN_NAMES = ["A", "B"];
/** The dots of B lie on top, so they are smaller. A unit with the same latency in both runs then shows both colours. */
const DOT_SIZES = [8, 4];

/** The columns of the console's table of work, as [label, unit, path in the timing]. */
const TIMED_FIGURES = [
  ["throughput", "1/s", "completed_per_s"], ["mean latency", "ns", "latency_ns.mean"], ["median latency", "ns", "latency_ns.p50"],
  ["p99 latency", "ns", "latency_ns.p99"], ["worst latency", "ns", "latency_ns.max"], ["longest gap in service", "ns", "longest_gap_ns"]];

/** The kinds of work of either run, the measured one first. */
function kindsOf(runs) {
  const kinds = [...new Set(runs.flatMap(({ verdict }) => Object.keys(verdict.work ?? {})))];
  return kinds.sort((a, b) => Number(b === runs[0].verdict.performance?.kind) - Number(a === runs[0].verdict.performance?.kind));
}

/** Older results have latencies of 0 for work of which nothing completed. */
function timedValue(run, kind, path) {
  const timing = timingOf(run, kind);
  return path.startsWith("latency_ns") && !timing?.latency_ns.count ? null : valueAt(timing, path) ?? null;
}

/** Rows { kind?, label, unit, share?, values, texts?, offered? } for the work of one kind. `values` has a number or null for each run. */
function workRows(runs, kind) {
  const counts = runs.map(({ verdict }) => verdict.work?.[kind]);
  return [
    { kind, label: "completed", unit: "", values: counts.map((each) => each?.completed ?? null), offered: counts.map((each) => each?.offered),
      texts: counts.map((each) => (each ? `${each.completed} of ${each.offered}` : NO_VALUE)) },
    ...TIMED_FIGURES.map(([label, unit, path]) => ({ kind, label, unit, values: runs.map((run) => timedValue(run, kind, path)) })),
  ];
}

/** The same rows for the main figures of the outcomes and of the traffic. */
function otherRows(runs) {
  const figures = new Map(runs.flatMap((run) => run.main_figures).map((figure) => [figure.path, figure]));
  return [...figures.values()].map((figure) => ({ ...figure, values: runs.map((run) => valueAt(run, figure.path) ?? null) }));
}

const differenceOf = ({ values: [a, b] }) => (a === null || b === null ? null : b - a);
const changeOf = (row) => (differenceOf(row) === null || row.values[0] === 0 ? null : (100 * differenceOf(row)) / Math.abs(row.values[0]));
const signed = (value, text) => (value === null ? NO_VALUE : value === 0 ? "0" : `${value > 0 ? "+" : "−"}${text(Math.abs(value))}`);
const changeInWords = (row) => (changeOf(row) === null ? NO_VALUE : changeOf(row) === 0 ? "0" : changeText([changeOf(row), row.values[0]]));

function comparisonTable(rows) {
  const column = (name, i) => ({ name, value: (row) => row.values[i], show: (row) => row.texts?.[i] ?? figureText(row, row.values[i]) });
  return table([
    { name: "work", isKey: true, value: (row) => row.kind && inWords(row.kind) },
    { name: "figure", isKey: true, value: (row) => row.label },
    { name: "unit", value: (row) => row.unit, onlyInCsv: true },
    ...RUN_NAMES.map(column),
    { name: "B − A", value: differenceOf, show: (row) => signed(differenceOf(row), (size) => figureText(row, size, Math.max(...row.values))) },
    { name: "change", unit: "%", value: changeOf, show: changeInWords },
    ...RUN_NAMES.map((name, i) => ({ name: `${name}, offered`, value: (row) => row.offered?.[i], onlyInCsv: true })),
  ], rows, "comparison");
}

function latencySentence(kind, mean, worst) {
  const [a, b] = mean.values.map((value) => figureText(mean, value));
  if (a !== b) return `The mean latency of ${inWords(kind)} is ${a} in A and ${b} in B${changeOf(mean) ? ` (${changeInWords(mean)})` : ""}.`;
  const [worstOfA, worstOfB] = worst.values.map((value) => figureText(worst, value));
  return `The mean latency of ${inWords(kind)} is ${a} in both runs${worstOfA === worstOfB ? "" : `; the worst is ${worstOfA} in A and ${worstOfB} in B`}.`;
}

function saturationSentence(runs, kind) {
  const names = RUN_NAMES.filter((_, i) => runs[i].verdict.work_timing?.[kind]?.saturated);
  return names.length > 0 && `${names.length > 1 ? "Both runs are" : `${names[0]} is`} saturated, so the latency depends on the length of the run.`;
}

/** Says how much of its own work each run has completed. */
function separateWorkSentence(runs) {
  const [a, b] = runs.map((run) => {
    const [kind] = kindsOf([run]);
    return kind ? `${run.verdict.work[kind].completed} of ${run.verdict.work[kind].offered} ${inWords(kind)}` : "no work";
  });
  return `A completes ${a}, and B ${b}. These are different kinds of work, so their latencies are not compared.`;
}

/** Compares the measured work: how much of it completed, unless that is equal and all, and its latency. Null without any work. */
export function workSentence(runs) {
  const [kind] = kindsOf(runs);
  if (!kind) return null;
  const rows = workRows(runs, kind);
  const [completed, mean, worst] = ["completed", "mean latency", "worst latency"].map((label) => rows.find((row) => row.label === label));
  if (completed.values.includes(null)) return separateWorkSentence(runs);

  const hasLatencies = differenceOf(mean) !== null;
  const isAllDone = differenceOf(completed) === 0 && completed.values.every((value, i) => value === completed.offered[i]);
  return [!(isAllDone && hasLatencies) && `A completes ${completed.texts[0]} ${inWords(kind)}, and B ${completed.texts[1]}.`,
    hasLatencies && latencySentence(kind, mean, worst), hasLatencies && saturationSentence(runs, kind)].filter(Boolean).join(" ");
}

/** The faults of both runs for the plots. One that only one run has gets the name of that run. */
function faultsOfBoth(runs) {
  const keyOf = ({ fault, periods }) => JSON.stringify([fault, periods]);
  const keys = runs.map(({ faults }) => new Set(faults.map(keyOf)));
  const named = runs.flatMap(({ faults }, i) => faults.map((one) =>
    (keys[1 - i].has(keyOf(one)) ? one : { ...one, fault: `${RUN_NAMES[i]}: ${one.fault}`, kind: `${RUN_NAMES[i]}: ${one.kind}` })));
  return inSeconds(faultIntervals(named, Math.max(...runs.map(({ verdict }) => verdict.sim_time_s * 1e9))));
}

/** A dot for each unit, or for a run with very many units the mean of each interval. */
function latencyLine(name, work) {
  if (work?.latencies) return { name, dots: true, points: work.latencies.map(([end, latency]) => [seconds(end), latency / 1e6]).sort((a, b) => a[0] - b[0]) };
  const steps = (work?.steps ?? []).filter((step) => step.latency_ns != null);
  return { name: `${name}, mean of each interval`, dots: true, points: steps.map((step) => [middleOf(step), step.latency_ns / 1e6]) };
}

function plotsOfKind(runs, kind, faults) {
  const works = runs.map((run) => run.work_plots?.[kind]);
  const until = Math.max(...works.map((work) => endOfSteps(work?.steps ?? [])));
  const overTime = (title, axis, series) => {
    const { values, lines } = overlaid(series);
    return values.length > 0 && curve({ title, x: { name: "time", unit: "s", values, range: [0, until] }, ...axis, lines, faults });
  };

  const waits = runs.map((run) => waitsOf(run, kind));
  const bars = UNIT_GROUPS.slice(1).flatMap(([label, key]) => waits.flatMap((own, i) => (own ? [{ label: `${RUN_NAMES[i]}, ${label}`, parts: own[key] }] : [])));
  const unfinished = runs.map(({ verdict }, i) => unfinishedText(verdict.work?.[kind], RUN_NAMES[i]));
  const omissions = waits.flatMap((own, i) => (own ? partsOmissions(own, RUN_NAMES[i]) : [`${RUN_NAMES[i]} has no bars.`, unfinished[i]]));
  return [
    !works.every((work) => !work || isDiagonal(work)) &&
      overTime(`Latency of ${inWords(kind)}`, { y: "latency", yUnit: "ms", notes: unfinished },
        works.map((work, i) => ({ ...latencyLine(RUN_NAMES[i], work), dotSize: DOT_SIZES[i] }))),
    overTime(`Throughput of ${inWords(kind)}`, { y: "completed per second", notes: [intervalText(works.flatMap((work) => work?.steps ?? []))] },
      works.map((work, i) => ({ name: RUN_NAMES[i], points: (work?.steps ?? []).map((step) => [middleOf(step), step.done_per_s]) }))),
    bars.length > 0 && partsFigure(kind, bars, [...omissions, partsWarmUpText(runs, kind)]),
    distributionPlot(kind, runs, works, RUN_NAMES),
  ].filter(Boolean);
}

/** The table of the measured work and of the other main figures, and the plots of one kind. The other kinds are folded. */
export function workOfTwo(runs) {
  const [measured, ...unmeasured] = kindsOf(runs);
  const isPresent = (row) => row.values.some((value) => value !== null);
  const rows = [...(measured ? workRows(runs, measured) : []), ...otherRows(runs)].filter(isPresent);
  const furtherRows = unmeasured.flatMap((kind) => workRows(runs, kind)).filter(isPresent);

  const faults = faultsOfBoth(runs);
  const plotted = rankedKinds(runs[0], kindsOf(runs)).map((kind) => ({ kind, plots: plotsOfKind(runs, kind, faults) })).filter(({ plots }) => plots.length > 0);
  const [first, ...others] = plotted.map(({ plots }) => h("div", { class: "figures" }, plots));
  const names = (kinds) => kinds.map(inWords).join(", ");
  return section("Work",
    comparisonTable(rows),
    runs.some((run) => Object.keys(run.after_warm_up ?? {}).length > 0) &&
      h("p", { class: "quiet" }, "Throughputs and latencies in the tables are those after the warm-up. The plots cover the whole run."),
    furtherRows.length > 0 && folded(`Show the figures of ${names(unmeasured)}`, comparisonTable(furtherRows)),
    first,
    others.length > 0 && folded(`Show the plots of ${names(plotted.slice(1).map(({ kind }) => kind))}`, others));
}
