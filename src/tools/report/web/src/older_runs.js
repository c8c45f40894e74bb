// Plots for a run folder without work_units.csv, as releases before 0.3 wrote it. Their latencies start at the sending.
import { points, rates, timesOf, unfinishedText, whole } from "./plots.js";

/** `keyOf(row, record)` is equal for a `start` record and its `end` records. */
function latencyFromSending(title, trace, [start, end], keyOf, faults) {
  return whole(trace, [start, end], title, () => {
    const started = new Map();
    const ended = new Set();
    const latencies = [];
    trace.eachSaid([start, end], (row, said) => {
      const key = keyOf(row, said);
      if (trace.subjectOf(row) === start) started.set(key, trace.time[row]);
      if (trace.subjectOf(row) === start || !started.has(key)) return;
      ended.add(key);
      latencies.push([trace.time[row], (trace.time[row] - started.get(key)) / 1e6]);
    });
    return points(title, "latency from sending", latencies, faults, "ms", [unfinishedText({ offered: started.size, completed: ended.size })]);
  });
}

function recordRates(title, trace, lines, faults) {
  return whole(trace, Object.keys(lines), title, () =>
    rates(title, Object.entries(lines).map(([record, name]) => [name, timesOf(trace, record)]), faults));
}

const olderRequestPlots = (trace, faults) => [
  latencyFromSending("Request latency", trace, ["request_issued", "request_completed"], (row, said) => `${trace.agent[row]} ${said.request}`, faults),
  recordRates("Throughput", trace, { request_completed: "completed requests", decided: "decisions of all replicas" }, faults),
];

const olderBroadcastPlots = (trace, faults) =>
  latencyFromSending("Delivery latency", trace, ["broadcast_started", "broadcast_delivered"],
    (row, said) => `${said.origin ?? trace.agent[row]} ${said.number}`, faults);

function olderMessagePlots(trace, faults) {
  const keyOf = (row, said) => {
    const { author = trace.agent[row], life, number } = said.message ?? said;
    return `${author} ${life} ${number}`;
  };
  const lines = { message_submitted: "submitted", message_received: "delivered", retransmitted: "retransmitted", dead_lettered: "dead-lettered" };
  return [
    latencyFromSending("End-to-end latency", trace, ["message_submitted", "message_received"], keyOf, faults),
    recordRates("Message rates", trace, lines, faults),
  ];
}

/** A list of plots for each family of the run that has some. */
export const olderPlots = ({ consensus, broadcast, delivery }, trace, faults) => [
  consensus && olderRequestPlots(trace, faults),
  broadcast && [olderBroadcastPlots(trace, faults)],
  delivery && olderMessagePlots(trace, faults),
].filter(Boolean);
