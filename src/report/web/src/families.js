// The sections for each protocol family: consensus, broadcast, auctions, bundles, hierarchies, delivery and Maelstrom.
import { curve } from "./curve.js";
import { h, section } from "./dom.js";
import { gantt } from "./gantt.js";
import { gossip } from "./gossip.js";
import { membership } from "./membership.js";
import { organisation } from "./organisation.js";
import { overlay } from "./overlay.js";
import { routeMap } from "./route_map.js";
import { table } from "./table.js";
import { duration, moment, rounded } from "./units.js";

const seconds = (ns) => ns / 1e9;
const spans = (faults) => faults.map((span) => span.map(seconds));
/** A column of durations. Its cells show their units; the CSV file has nanoseconds. */
const ms = (name, ns) => ({ name, unit: "ns", value: (row) => ns(row) ?? null, show: (row) => (ns(row) == null ? "–" : duration(ns(row))) });

/** How often something happened in each of equal parts of the run, a second. */
function rate(times, end, parts) {
  const counts = new Array(parts).fill(0);
  for (const time of times) counts[Math.min(Math.floor((time / end) * parts), parts - 1)]++;
  const part = seconds(end) / parts;
  return { x: counts.map((_, i) => (i + 0.5) * part), values: counts.map((count) => count / part) };
}

/** Points in the order of their times, or nothing: a curve through one point says nothing. */
function points(title, name, found, faults) {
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

function rates(title, named, faults) {
  const seen = named.filter(([, times]) => times.length);
  if (!seen.length) return null;
  // Parts so long that a regular rhythm does not beat against them.
  const parts = Math.min(60, Math.max(8, Math.floor(Math.min(...seen.map(([, times]) => times.length)) / 6)));
  const end = Math.max(...seen.map(([, times]) => times[times.length - 1]), 1);
  const lines = seen.map(([name, times]) => ({ name, ...rate(times, end, parts) }));
  return curve({ title, x: { name: "time [s]", values: lines[0].x }, y: "per second", lines, faults: spans(faults) });
}

const timesOf = (trace, name) => {
  const times = [];
  const subject = trace.names.indexOf(name);
  if (subject > 0) for (const row of trace.rowsOf((one) => trace.subject[one] === subject && trace.is(one, "emitted"))) times.push(trace.time[row]);
  return times;
};

function consensus(outcome, trace, faults) {
  const rounds = outcome.rounds;
  const asked = new Map();
  const latencies = [];
  const views = [];
  if (trace) {
    trace.eachSaid(["request_issued", "request_completed"], (row, said) => {
      const key = `${trace.agent[row]} ${said.request}`;
      if (said.digest !== undefined) asked.set(key, trace.time[row]);
      else if (asked.has(key)) latencies.push([trace.time[row], (trace.time[row] - asked.get(key)) / 1e6]);
    });
    let highest = -1;
    trace.eachSaid(["view_entered"], (row, said) => {
      if (said.view > highest) views.push([trace.time[row], (highest = said.view)]);
    });
  }
  const phases = (round) => Object.entries(round.phases || {}).map(([name, count]) => `${name} ${count}`).join(", ");
  return section("Consensus",
    h("div", { class: "figures" },
      points("Request latency", "latency [ms]", latencies, faults),
      trace && rates("Throughput", [["completed requests", timesOf(trace, "request_completed")], ["decisions of all replicas", timesOf(trace, "decided")]], faults),
      points("Highest view", "view", views, faults)),
    table([
      { name: "slot", value: (round) => round.round_id },
      { name: "group", value: (round) => round.group },
      { name: "view", value: (round) => round.view },
      { name: "proposer", value: (round) => round.proposer },
      { name: "value", value: (round) => round.decision ?? round.proposal },
      { name: "decided", value: (round) => (round.consensus_reached ? "yes" : `no${round.reason ? `: ${round.reason}` : ""}`) },
      { name: "decided by", value: (round) => (round.participants || []).join(", ") },
      { name: "quorums by phase", value: phases },
      ms("latency", (round) => round.latency_ns),
    ], rounds, "rounds"));
}

/** `tasks` are those of the outcome, with their names. */
function holdings(trace, tasks = []) {
  const names = new Map(tasks.filter((task) => task.name !== "task").map((task) => [`${task.auctioneer} ${task.task}`, task.name]));
  const nameOf = (auctioneer, task) => names.get(`${trace.nameOf(auctioneer)} ${task}`) || `task ${task}`;
  const held = new Map();
  const bars = [];
  trace.eachSaid(["task_held", "task_left"], (row, said) => {
    const key = `${trace.agent[row]} ${said.auctioneer} ${said.task}`;
    if (said.executed === undefined) held.set(key, trace.time[row]);
    else if (held.has(key)) {
      const name = nameOf(said.auctioneer, said.task);
      bars.push({ lane: trace.nameOf(trace.agent[row]), from: held.get(key), until: trace.time[row], name, label: `${name}, ${said.reason}`, bad: !said.executed });
      held.delete(key);
    }
  });
  for (const [key, from] of held) {
    const [agent, auctioneer, task] = key.split(" ").map(Number);
    const name = nameOf(auctioneer, task);
    bars.push({ lane: trace.nameOf(agent), from, until: trace.activeUntil, name, label: `${name}, never ended`, bad: true });
  }
  return gantt("Task assignment over time", bars.sort((a, b) => a.from - b.from));
}

function auction(outcome, trace, faults) {
  const tasks = outcome.auctions.flatMap((one) => one.tasks.map((task) => ({ auction: one.auction_id, auctioneer: one.auctioneer, ...task })));
  const bids = outcome.auctions.flatMap((one) => (one.bids || []).map((bid) => ({ auction: one.auction_id, ...bid })));
  let paid = 0;
  const payments = [];
  trace?.eachSaid(["bidder_paid"], (row, said) => payments.push([trace.time[row], (paid += said.amount / 1e6)]));
  return section("Auctions",
    trace && holdings(trace, tasks),
    h("div", { class: "figures" }, points("Cumulative payments", "total paid", payments, faults)),
    h("h3", {}, "Tasks"),
    table([
      { name: "auction", value: (task) => task.auction },
      { name: "task", value: (task) => task.task },
      { name: "name", value: (task) => task.name },
      { name: "winner", value: (task) => task.winner },
      { name: "payment", value: (task) => task.payment },
      { name: "status", value: (task) => task.status },
      { name: "reason", value: (task) => task.reason },
    ], tasks, "tasks"),
    bids.length > 0 && h("h3", {}, "Bids"),
    bids.length > 0 && table([
      { name: "auction", value: (bid) => bid.auction },
      { name: "task", value: (bid) => bid.task },
      { name: "bidder", value: (bid) => bid.bidder },
      { name: "price", value: (bid) => bid.price },
      { name: "score", value: (bid) => bid.score },
      { name: "score by criterion", value: (bid) => Object.entries(bid.scores || {}).map(([name, value]) => `${name} ${value}`).join(", ") },
      { name: "why infeasible", value: (bid) => bid.infeasible },
    ], bids, "bids"));
}

function bundles(outcome, trace) {
  return section("Task bundles",
    trace && h("div", { class: "figures" }, routeMap(trace)),
    trace && holdings(trace),
    table([
      { name: "agent", value: (one) => one.agent },
      { name: "tasks in route order", value: (one) => (one.tasks || []).join(", ") },
      { name: "agreed", value: (one) => (one.agreed ? "yes" : "no") },
      { name: "rounds", value: (one) => one.rounds },
    ], outcome.bundles, "bundles"));
}

/** A job's id holds its owner in the upper 32 bits and its number in the lower. */
const jobName = (id, trace) => (trace ? `${id % 2 ** 32} of ${trace.nameOf(Math.floor(id / 2 ** 32))}` : String(id));

/** When a task that began at a row and never finished was given up: its agent went down or began another one. */
function abandoned(trace, start) {
  for (let row = start + 1; row < trace.size; row++) {
    if (trace.agent[row] !== trace.agent[start]) continue;
    const name = trace.is(row, "emitted") ? trace.subjectOf(row) : "";
    const down = trace.is(row, "stopped") || (name === "fault_injected" && trace.record(row).what === "crashed");
    if (down || name === "place_left" || (name === "task_started" && trace.time[row] > trace.time[start])) return trace.time[row];
  }
  return Math.max(trace.activeUntil, trace.time[start]);
}

function hierarchy(outcome, trace, faults) {
  const bars = [];
  const begun = new Map();
  trace?.eachSaid(["task_started", "task_finished"], (row, said) => {
    const key = `${trace.agent[row]} ${said.job} ${said.task}`;
    if (said.elapsed === undefined) begun.set(key, { row, lane: trace.nameOf(trace.agent[row]), from: trace.time[row], name: said.task_name || `task ${said.task}` });
    else if (begun.has(key)) {
      bars.push({ ...begun.get(key), until: trace.time[row], label: begun.get(key).name });
      begun.delete(key);
    }
  });
  for (const bar of begun.values()) bars.push({ ...bar, until: abandoned(trace, bar.row), label: `${bar.name}, never finished`, bad: true });
  return section("Hierarchy",
    trace && organisation(trace),
    trace && gantt("Task execution", bars.sort((a, b) => a.from - b.from), faults),
    trace && bars.length > 1 && load(bars, faults),
    table([
      { name: "job", value: (job) => jobName(job.job, trace) },
      { name: "tasks completed", value: (job) => job.completed },
      { name: "tasks failed", value: (job) => job.failed },
      ms("predicted makespan", (job) => job.predicted?.makespan),
      ms("measured makespan", (job) => job.measured?.makespan_ns),
      ms("turnaround time", (job) => job.turnaround_ns),
    ], outcome.jobs, "jobs"));
}

/** How many worked at the same time. */
function load(bars, faults) {
  const parts = 120;
  const part = bars.reduce((end, bar) => Math.max(end, bar.until), 1) / parts;
  const busy = new Array(parts).fill(0);
  for (const bar of bars)
    for (let i = Math.floor(bar.from / part); i < parts && i * part < bar.until; i++)
      busy[i] += (Math.min(bar.until, (i + 1) * part) - Math.max(bar.from, i * part)) / part;
  return h("div", { class: "figures" }, curve({
    title: "Busy agents",
    x: { name: "time [s]", values: busy.map((_, i) => seconds((i + 0.5) * part)) },
    y: "agents",
    lines: [{ name: "agents", values: busy }],
    faults: spans(faults),
  }));
}

function delivery(outcome, trace, faults) {
  if (!trace) return null;
  const submitted = new Map();
  const latencies = [];
  const levels = [];
  trace.eachSaid(["message_submitted", "message_received", "buffer_level"], (row, said) => {
    if (said.level !== undefined) levels.push([trace.time[row], said.level]);
    else if (said.message === undefined) submitted.set(`${trace.agent[row]} ${said.life} ${said.number}`, trace.time[row]);
    else {
      const from = submitted.get(`${said.message.author} ${said.message.life} ${said.message.number}`);
      if (from !== undefined) latencies.push([trace.time[row], (trace.time[row] - from) / 1e6]);
    }
  });
  return section("Message delivery", h("div", { class: "figures" },
    points("End-to-end latency", "latency [ms]", latencies, faults),
    rates("Message rates", [["submitted", timesOf(trace, "message_submitted")], ["delivered", timesOf(trace, "message_received")],
      ["retransmitted", timesOf(trace, "retransmitted")], ["dead-lettered", timesOf(trace, "dead_lettered")]], faults),
    points("Peak buffer occupancy", "messages", levels, faults)), facts(outcome));
}

function broadcast(outcome, trace, faults) {
  const started = new Map();
  const latencies = [];
  trace?.eachSaid(["broadcast_started", "broadcast_delivered"], (row, said) => {
    const key = `${said.origin ?? trace.agent[row]} ${said.number}`;
    if (trace.subjectOf(row) === "broadcast_started") started.set(key, trace.time[row]);
    else if (started.has(key)) latencies.push([trace.time[row], (trace.time[row] - started.get(key)) / 1e6]);
  });
  return section("Reliable broadcast", h("div", { class: "figures" }, points("Delivery latency", "latency [ms]", latencies, faults)), facts(outcome));
}

/** The operations of Maelstrom's clients, in the order of their invocations. */
function history(trace) {
  const operations = [];
  const open = new Map();
  const text = (value) => (value == null ? "" : typeof value === "string" ? value : JSON.stringify(value));
  trace.eachSaid(["operation_begun", "operation_ended"], (row, said) => {
    const key = `${trace.agent[row]} ${said.process}`;
    if (trace.subjectOf(row) === "operation_begun") {
      operations.push({ lane: trace.nameOf(trace.agent[row]), from: trace.time[row], name: said.function, argument: text(said.value), end: "open" });
      open.set(key, operations[operations.length - 1]);
    } else if (open.has(key)) {
      Object.assign(open.get(key), { until: trace.time[row], end: said.end, result: said.problem || text(said.value) });
      open.delete(key);
    }
  });
  return operations;
}

function maelstrom(outcome, trace, faults) {
  const operations = trace ? history(trace) : [];
  const ended = operations.filter((one) => one.until !== undefined);
  const ends = (end) => ended.filter((one) => one.end === end).map((one) => one.until).sort((a, b) => a - b);
  const bar = (one) => ({ ...one, until: one.until ?? trace.activeUntil, label: `${one.name} ${one.argument}: ${one.end}`, bad: one.end !== "ok" });
  return section("Operations",
    h("div", { class: "figures" },
      points("Operation latency", "latency [ms]", ended.map((one) => [one.until, (one.until - one.from) / 1e6]), faults),
      rates("Operations by result", ["ok", "fail", "info"].map((end) => [end, ends(end)]), faults)),
    gantt("Operations of each client", operations.map(bar), faults),
    operations.length > 0 && table([
      { name: "client", value: (one) => one.lane },
      { name: "invoked", unit: "ns", value: (one) => one.from, show: (one) => moment(one.from) },
      ms("latency", (one) => (one.until === undefined ? null : one.until - one.from)),
      { name: "function", value: (one) => one.name },
      { name: "argument", value: (one) => one.argument },
      { name: "outcome", value: (one) => one.end },
      { name: "result", value: (one) => one.result },
    ], operations, "operations"),
    facts(outcome));
}

/** The plain values of an outcome, and its objects of durations such as percentiles. */
function facts(outcome) {
  const shown = (name, value) => {
    if (typeof value === "number") return name.endsWith("_ns") ? duration(value) : rounded(value, 4);
    if (value === null || Array.isArray(value)) return null;
    if (typeof value !== "object") return String(value);
    const parts = name.endsWith("_ns") ? Object.entries(value).filter(([key, part]) => key !== "count" && key !== "variance" && typeof part === "number") : [];
    return parts.map(([key, part]) => `${key} ${duration(part)}`).join(", ") || null;
  };
  const rows = Object.entries(outcome).map(([name, value]) => [name.replace(/_ns$/, "").replaceAll("_", " "), shown(name, value)]);
  return h("dl", {}, rows.filter(([, text]) => text !== null).map(([name, text]) => [h("dt", {}, name), h("dd", {}, text)]));
}

const VIEWS = { consensus, broadcast, auction, bundles, hierarchy, delivery, maelstrom, gossip, membership, overlay };

export function families(outcomes, trace, faults) {
  return Object.entries(outcomes).map(([family, outcome]) =>
    VIEWS[family] ? VIEWS[family](outcome, trace, faults) : section(`Outcome: ${family}`, facts(outcome)));
}
