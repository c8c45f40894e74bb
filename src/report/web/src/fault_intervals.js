// The fault timeline (src/report/explanations/fault_periods.hpp): a figure of its own, and the intervals that plots shade.
// The figure also marks the changes of members.
import { h, section, svg } from "./dom.js";
import { count, duration } from "./units.js";

const FAULTS_MAX = 40;
const PERIODS_NAMED = 3;
const REPLICAS_NAMED = 4;

const throughout = ([from, until], end) => from === 0 && (until ?? end) >= end;

/** Spans [from, until] in ns, in order and apart. A fault that lasts the whole run would hide the others, so it has none. */
export function faultIntervals(faults, end) {
  const spans = faults.flatMap(({ periods }) => periods).filter((period) => !throughout(period, end))
    .map(([from, until]) => [from, Math.min(until ?? end, end)]).sort((a, b) => a[0] - b[0]);
  const merged = [];
  for (const span of spans) {
    const last = merged[merged.length - 1];
    if (last && span[0] <= last[1]) last[1] = Math.max(last[1], span[1]);
    else merged.push(span);
  }
  return merged;
}

function periodsText(periods, end) {
  const text = ([from, until]) => until !== null && duration(from) === duration(until) ? `at ${duration(from)}` : `from ${from ? duration(from) : "the start"} until ${(until ?? end) >= end ? "the end" : duration(until)}`;
  if (throughout(periods[0], end)) return "the whole run";
  return periods.slice(0, PERIODS_NAMED).map(text).join(", ") + (periods.length > PERIODS_NAMED ? `, and ${count(periods.length - PERIODS_NAMED)} more` : "");
}

/** An entry of `outcome.consensus.changes` in the form of a fault. */
function changeInterval({ group, change, added, removed, reweighted, awaits, at_ns: at, latency_ns: latency }) {
  const names = (all) => all.length > REPLICAS_NAMED ? `${count(all.length)} replicas` : all.join(", ");
  const parts = Object.entries({ adds: added, removes: removed, reweights: reweighted, awaits })
    .filter(([, all]) => all.length).map(([verb, all]) => `${verb} ${names(all)}`);
  return { fault: `change ${change} of ${group} (${parts.join("; ")})`, periods: [[at, latency === undefined ? null : at + latency]] };
}

export function faultTimeline(faults, trace, changes = []) {
  if (!faults.length && !changes.length) return null;
  const end = Math.max(trace.end, 1);
  const x = (time) => (Math.min(time ?? end, end) / end) * 1000;
  const row = ({ fault, periods }) => h("li", {}, `${fault}: ${periodsText(periods, end)}`,
    svg("svg", { viewBox: "0 0 1000 10", preserveAspectRatio: "none", "aria-hidden": "true" },
      periods.map(([from, until]) => svg("rect", { x: x(from), width: Math.max(x(until) - x(from), 1), height: 10 }))));
  const list = (noun, all) => all.length > 0 && [
    h("ul", { class: `timeline ${noun}s`, "aria-label": `${noun} timeline` }, all.slice(0, FAULTS_MAX).map(row)),
    all.length > FAULTS_MAX && h("p", { class: "note" }, `The first ${FAULTS_MAX} of ${count(all.length)} ${noun}s are listed.`)];
  return section(changes.length ? "Timeline of faults and member changes" : "Fault timeline",
    h("p", { class: "quiet" }, `Each bar is the run of ${duration(end)}. The plots shade the faults, except those that last the whole run.`),
    list("fault", faults), list("change", changes.map(changeInterval)));
}
