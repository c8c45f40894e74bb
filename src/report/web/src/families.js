// The sections for each protocol family: consensus, auctions, bundles, hierarchies and delivery.
import { curve } from "./curve.js";
import { h, section } from "./dom.js";
import { gantt } from "./gantt.js";
import { organisation } from "./organisation.js";
import { routeMap } from "./route_map.js";
import { table } from "./table.js";
import { duration } from "./units.js";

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

function rates(title, named, trace, faults) {
  const seen = named.filter(([, times]) => times.length);
  if (!seen.length) return null;
  // Parts so long that a regular rhythm does not beat against them.
  const parts = Math.min(60, Math.max(8, Math.floor(Math.min(...seen.map(([, times]) => times.length)) / 6)));
  const lines = seen.map(([name, times]) => ({ name, ...rate(times, trace.end || 1, parts) }));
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
      trace && rates("Throughput", [["completed requests", timesOf(trace, "request_completed")], ["decisions of all replicas", timesOf(trace, "decided")]], trace, faults),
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
    bars.push({ lane: trace.nameOf(agent), from, until: trace.end, name, label: `${name}, never ended`, bad: true });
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

function hierarchy(outcome, trace, faults) {
  const bars = [];
  const begun = new Map();
  trace?.eachSaid(["task_started", "task_finished"], (row, said) => {
    const key = `${trace.agent[row]} ${said.job} ${said.task}`;
    if (said.elapsed === undefined) begun.set(key, { lane: trace.nameOf(trace.agent[row]), from: trace.time[row], name: said.task_name || `task ${said.task}` });
    else if (begun.has(key)) {
      bars.push({ ...begun.get(key), until: trace.time[row], label: begun.get(key).name });
      begun.delete(key);
    }
  });
  for (const bar of begun.values()) bars.push({ ...bar, until: trace.end, label: `${bar.name}, never finished`, bad: true });
  return section("Hierarchy",
    trace && organisation(trace),
    trace && gantt("Task execution", bars.sort((a, b) => a.from - b.from), faults),
    trace && bars.length > 1 && load(bars, trace, faults),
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
function load(bars, trace, faults) {
  const parts = 120;
  const part = (trace.end || 1) / parts;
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
      ["retransmitted", timesOf(trace, "retransmitted")], ["dead-lettered", timesOf(trace, "dead_lettered")]], trace, faults),
    points("Peak buffer occupancy", "messages", levels, faults)), facts(outcome));
}

function facts(outcome) {
  const plain = Object.entries(outcome).filter(([, value]) => typeof value !== "object");
  return h("dl", {}, plain.map(([name, value]) => [h("dt", {}, name.replaceAll("_", " ")), h("dd", {}, String(value))]));
}

const VIEWS = { consensus, auction, bundles, hierarchy, delivery };

export function families(outcomes, trace, faults) {
  return Object.entries(outcomes).map(([family, outcome]) =>
    VIEWS[family] ? VIEWS[family](outcome, trace, faults) : section(`Outcome: ${family}`, facts(outcome)));
}
