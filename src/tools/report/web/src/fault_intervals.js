// The fault timeline (src/tools/report/explanations/fault_periods.hpp): a figure of its own, and the intervals that plots shade.
// The figure also marks the changes of members.
import { cut, listed } from "./cut.js";
import { h, section, svg } from "./dom.js";
import { count, counted, duration } from "./units.js";

const FAULTS_MAX = 40;
const LABEL_LENGTH_MAX = 28;
const PERIODS_NAMED_MAX = 3;
const REPLICAS_NAMED = 4;

const neverEnds = ([, until], end) => (until ?? end) >= end;
const throughout = (period, end) => period[0] === 0 && neverEnds(period, end);

/**
 * What plots show of the faults, in ns: the `spans` [from, until], in order and apart, and the `starts` { time, label }, in order.
 * A period that never ends has only a start, and a fault that lasts the whole run has neither.
 */
export function faultIntervals(faults = [], end = 0) {
  const timed = faults.filter(({ periods }) => periods.length > 0 && !throughout(periods[0], end));
  const all = timed.flatMap(({ periods }) => periods).filter((period) => !neverEnds(period, end)).map((period) => [...period]).sort((a, b) => a[0] - b[0]);

  const spans = [];
  for (const span of all) {
    const last = spans[spans.length - 1];
    if (last && span[0] <= last[1]) last[1] = Math.max(last[1], span[1]);
    else spans.push(span);
  }

  const starts = cut(timed, FAULTS_MAX).shown.flatMap(({ fault, kind, periods }) => periods.filter((period, i) => i === 0 || neverEnds(period, end))
    .map(([time]) => ({ time, label: fault.length > LABEL_LENGTH_MAX ? kind : fault })));
  return { spans, starts: starts.sort((a, b) => a.time - b.time) };
}

function periodsText(periods, end) {
  const text = ([from, until]) => until !== null && duration(from) === duration(until) ? `at ${duration(from)}` : `from ${from ? duration(from) : "the start"} until ${(until ?? end) >= end ? "the end" : duration(until)}`;
  if (!periods.length) return "never in force";
  if (throughout(periods[0], end)) return "the whole run";
  return listed(periods.map(text), PERIODS_NAMED_MAX);
}

/** Counts the messages that a fault has met, and says what it did to them if that is certain. */
function messagesText({ kind, effects: { lost, delivered, duplicates } }, counts) {
  // The metrics also count the messages that a behaviour changes, of which the trace has only summaries.
  const all = counts?.messages || lost + delivered;
  const text = (number, verb) => number > 0 && `${counted(number, "message")} ${verb}`;
  if (lost > 0 === delivered > 0) return text(all, "affected");
  if (lost > 0) return text(all, "lost");

  // All copies of a duplicated message name the fault. An unknown fault with many further copies may have made them, or only delayed them.
  if (kind === "duplicate") return text(delivered - duplicates, "duplicated");
  return text(all, 4 * duplicates < delivered ? "delayed" : "affected");
}

/** What a behaviour has reported, in its own words. */
function actionsText({ actions, reports }) {
  const named = Object.entries(actions);
  const others = named.reduce((left, [, times]) => left - times, reports);
  return [...named.map(([action, times]) => (times > 1 ? `${action} (${count(times)} times)` : action)), others > 0 && counted(others, "other action")]
    .filter(Boolean).join(", ");
}

/** A fault can act without marking an event: it can slow a link, or drop a segment of TCP. So this denies no effect. */
function unmarkedText({ kind, effects: { limited, slowest_limited_ns: slowest } }) {
  if (kind !== "bandwidth") return "the trace marks no event with this fault";
  if (!limited) return "the trace does not mark what it slows";
  return `${counted(limited, "message")} delivered from or to its agents, the slowest in ${duration(slowest)}`;
}

/** What a fault did. `counts` is its entry of `metrics.faults`, which older runs can lack. The fault's `effects` come from the trace. */
function effectText(fault, counts) {
  const { stopped, lost_jointly: jointly } = fault.effects;
  const parts = [stopped > 0 && `${counted(stopped, "agent")} stopped`, messagesText(fault, counts),
    jointly > 0 && `${counted(jointly, "message")} lost to this or a simultaneous outage`].filter(Boolean);
  return parts.join(", ") || actionsText(fault.effects) || unmarkedText(fault);
}

/** The agents that a selector has chosen, or that were on a host, unless the fault's text names them. */
const agentsText = ({ fault, effects: { agents } }) => agents !== "" && !fault.endsWith(` ${agents}`) && ` · at ${agents}`;

/** An entry of `outcome.consensus.changes` in the form of a fault. */
function changeInterval({ group, change, added, removed, reweighted, awaits, at_ns: at, latency_ns: latency }) {
  const names = (all) => all.length > REPLICAS_NAMED ? `${count(all.length)} replicas` : all.join(", ");
  const parts = Object.entries({ adds: added, removes: removed, reweights: reweighted, awaits })
    .filter(([, all]) => all.length).map(([verb, all]) => `${verb} ${names(all)}`);
  return { fault: `change ${change} of ${group} (${parts.join("; ")})`, periods: [[at, latency === undefined ? null : at + latency]] };
}

export function faultTimeline({ faults, metrics, outcome }, trace) {
  const changes = outcome?.consensus?.changes ?? [];
  if (!faults.length && !changes.length) return null;
  const end = Math.max(trace.end, 1);
  const x = (time) => (Math.min(time ?? end, end) / end) * 1000;
  const effect = (one) => [" · ", h("strong", {}, effectText(one, metrics.faults?.find(({ entry }) => entry === one.entry))), agentsText(one)];
  const row = (one) => h("li", {}, `${one.fault}: ${periodsText(one.periods, end)}`, one.effects && one.periods.length > 0 && effect(one),
    svg("svg", { viewBox: "0 0 1000 10", preserveAspectRatio: "none", "aria-hidden": "true" },
      one.periods.map(([from, until]) => svg("rect", { x: x(from), width: Math.max(x(until) - x(from), 1), height: 10 }))));
  const list = (noun, all, remedy) => {
    const { shown, notice } = cut(all, FAULTS_MAX, `${noun}s`, remedy);
    return all.length > 0 && [h("ul", { class: `timeline ${noun}s`, "aria-label": `${noun} timeline` }, shown.map(row)), notice && h("p", { class: "note" }, notice)];
  };

  return section(changes.length ? "Timeline of faults and member changes" : "Fault timeline",
    h("p", { class: "quiet" }, `The timeline covers the whole run of ${duration(end)}. In the plots, a line marks the start of a fault, and a temporary fault is also shaded. A message to a stopped agent counts only for the fault that stopped it.`),
    list("fault", faults, "The plots mark the starts of at most as many."), list("change", changes.map(changeInterval)));
}
