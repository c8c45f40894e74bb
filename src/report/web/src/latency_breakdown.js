// The latency breakdown. The causal chain of each result is followed back to its request, and the time along it is
// attributed to the network, to processing, to disks, to model calls or to timers. The chain of a consensus request can
// lead through earlier requests, so it is cut at the time when the request was issued.
import { h, section, svg } from "./dom.js";
import { KINDS } from "./trace.js";
import { duration } from "./units.js";

const RESULTS = ["request_completed", "message_received", "broadcast_delivered", "task_closed", "job_accepted", "bundle_agreed", "operation_ended"];
const PARTS = [
  ["network", "messages in transit, including queueing at links and receivers", "#0072b2"],
  ["faults", "delays injected by link faults", "#b3261e"],
  ["processor", "message handling and signatures", "#c25400"],
  ["work", "computations and transfers", "#a87400"],
  ["disk", "waiting for a sync", "#007a5a"],
  ["model calls", "a provider works on a call", "#b35c90"],
  ["timers", "waiting for a timer to fire", "#777"],
  ["client", "queued in the client behind earlier requests", "#7b4fa3"],
  ["other", "waiting for a later request or a restart", "#444"],
];
const RESULTS_MAX = 5000;

/** For each row, the last input of its agent before it; itself if there is none. */
function formerInputs(trace) {
  const last = new Map();
  const former = new Uint32Array(trace.size);
  for (let row = 0; row < trace.size; row++) {
    const agent = trace.agent[row];
    former[row] = last.get(agent) ?? row;
    const kind = KINDS[trace.kind[row]];
    if (kind !== "sent" && kind !== "emitted" && kind !== "dropped") last.set(agent, row);
  }
  return former;
}

/** When the request of each `request_completed` row was first issued. */
function issueTimes(trace) {
  const byRequest = new Map();
  const byResult = new Map();
  trace.eachSaid(["request_issued", "request_completed"], (row, { request }) => {
    const key = `${trace.agent[row]} ${request}`;
    if (trace.subjectOf(row) === "request_completed") {
      byResult.set(row, byRequest.get(key));
      byRequest.delete(key);
    } else if (!byRequest.has(key)) byRequest.set(key, trace.time[row]);
  });
  return byResult;
}

/** By the timer at which a provider closed a call: the input at which it had admitted it. */
function admissions(trace) {
  const byCall = new Map();
  const byTimer = new Map();
  trace.eachSaid(["call_admitted", "call_closed"], (row, { caller, id }) => {
    const key = `${trace.agent[row]} ${caller} ${JSON.stringify(id)}`;
    if (trace.subjectOf(row) === "call_admitted") byCall.set(key, trace.cause[row]);
    else if (byCall.has(key) && trace.is(trace.cause[row], "timer")) byTimer.set(trace.cause[row], byCall.get(key));
  });
  return byTimer;
}

/** Time by part, in ns, along the causal chains of the results; null if there is no result. */
export function waits(trace, meanClientWait) {
  const all = [];
  trace.eachSaid(RESULTS, (row) => all.push(row));
  if (!all.length) return null;
  const sampled = Math.min(all.length, RESULTS_MAX);
  const ends = Array.from({ length: sampled }, (_, i) => all[Math.floor((i * all.length) / sampled)]);
  const issued = issueTimes(trace);
  const former = formerInputs(trace);
  const admitted = admissions(trace);
  const invoking = new Set(); // inputs at which a Maelstrom client began an operation
  trace.eachSaid(["operation_begun"], (row) => invoking.add(trace.cause[row]));
  const synced = new Map(); // the input at which a sync ended, and its event
  trace.eachSaid(["disk_synced"], (row) => synced.set(trace.cause[row], row));
  const requestOfSync = (input) => {
    const requested = trace.time[input] - Number(trace.record(synced.get(input)).waited);
    let row = former[input];
    while (trace.time[row] > requested && former[row] !== row) row = former[row];
    return row;
  };
  const spent = Object.fromEntries(PARTS.map(([name]) => [name, 0]));
  for (const end of ends) {
    const since = issued.get(end) ?? -Infinity;
    let at = end;
    for (let steps = 0; steps < 10000 && trace.time[at] > since; steps++) {
      const kind = KINDS[trace.kind[at]];
      if (kind === "started" || kind === "requested" || kind === "restarted" || kind === "stopped") break;
      if (invoking.has(at) && steps > 1) break;
      const before = synced.has(at) ? requestOfSync(at) : admitted.get(at) ?? (kind === "timer" || kind === "worked" ? former[at] : trace.cause[at]);
      if (before === at) break;
      const time = trace.time[at] - Math.max(trace.time[before], since);
      const held = kind === "delivered" ? Math.min(trace.amount[at], time) : 0;
      spent.faults += held;
      spent[synced.has(at) ? "disk" : admitted.has(at) ? "model calls" : { delivered: "network", timer: "timers", worked: "work" }[kind] || "processor"] += time - held;
      at = before;
    }
    if (since === -Infinity) continue;
    spent.other += Math.max(trace.time[at] - since, 0);
    spent.client += meanClientWait;
  }
  return { spent, results: ends.length, total: all.length };
}

export function latencyBreakdown(trace, outcome) {
  const found = waits(trace, outcome.consensus?.client_wait_ns?.mean ?? 0);
  const all = found && Object.values(found.spent).reduce((sum, time) => sum + time, 0);
  if (!all) return null;
  const { spent, results, total } = found;
  let x = 0;
  const parts = PARTS.filter(([name]) => spent[name] > 0);
  const bars = parts.map(([name, , fill]) => {
    const width = (spent[name] / all) * 1000;
    x += width;
    return svg("rect", { x: x - width, y: 0, width, height: 22, fill }, svg("title", {}, name));
  });
  return section("Latency breakdown",
    h("p", { class: "quiet" }, "An estimate: a timer or a computation is assumed to start at the previous input of its agent. With heartbeats, most work counts as timers.",
      results < total && ` It follows ${results} of the ${total} results, evenly spaced.`),
    svg("svg", { viewBox: "0 0 1000 22", class: "share", role: "img", preserveAspectRatio: "none", "aria-label": parts.map(([name]) => `${name} ${Math.round((spent[name] / all) * 100)}%`).join(", ") }, bars),
    h("dl", {}, parts.map(([name, about, colour]) => [
      h("dt", {}, h("i", { class: "dot", style: `background: ${colour}` }), name),
      h("dd", {}, `${((spent[name] / all) * 100).toFixed(1)}%, ${duration(spent[name] / results)} per result: ${about}`)])));
}
