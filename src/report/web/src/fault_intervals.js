// The intervals in which a host, a link or an agent was faulty. Plots shade them.
import { KINDS } from "./trace.js";

/** Spans [from, until] in ns, in order and apart. */
export function faultIntervals(trace) {
  const spans = [];
  const off = new Map();
  const near = trace.activeUntil / 200; // single faults closer than that are one span
  const add = (from, until) => {
    const last = spans[spans.length - 1];
    if (last && from <= last[1] + near) last[1] = Math.max(last[1], until);
    else spans.push([from, until]);
  };
  for (let row = 0; row < trace.size; row++) {
    const kind = KINDS[trace.kind[row]];
    const time = trace.time[row];
    const injected = kind === "emitted" && trace.subjectOf(row) === "fault_injected";
    const what = injected ? trace.record(row).what : "";
    if (kind === "stopped" || what === "crashed") off.set(trace.agent[row], time);
    if ((kind === "restarted" || what.startsWith("recovered")) && off.has(trace.agent[row])) {
      spans.push([off.get(trace.agent[row]), time]);
      off.delete(trace.agent[row]);
    }
    if (what === "stalled" && trace.record(row).behaviour === "disk_stall") off.set(`disk ${trace.agent[row]}`, time);
    if (what === "resumed" && off.has(`disk ${trace.agent[row]}`)) {
      spans.push([off.get(`disk ${trace.agent[row]}`), time]);
      off.delete(`disk ${trace.agent[row]}`);
    }
    if (kind === "dropped" || injected) add(time, time + near / 4);
  }
  for (const time of off.values()) spans.push([time, trace.end]);
  spans.sort((a, b) => a[0] - b[0]);
  const merged = [];
  for (const span of spans) {
    const last = merged[merged.length - 1];
    if (last && span[0] <= last[1] + near) last[1] = Math.max(last[1], span[1]);
    else merged.push(span.slice());
  }
  return merged;
}
