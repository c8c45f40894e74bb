// The sections for each protocol family: consensus, broadcast, auctions, bundles, hierarchies, delivery and Maelstrom.
import { assessments } from "./assessments.js";
import { coded } from "./coded.js";
import { curve } from "./curve.js";
import { dagFigures } from "./dag.js";
import { h, section } from "./dom.js";
import { exactText } from "./exact_json.js";
import { cutOff, EXECUTION_RECORDS, executionBars, jobName } from "./executions.js";
import { gantt } from "./gantt.js";
import { gossip } from "./gossip.js";
import { membership } from "./membership.js";
import { models } from "./models.js";
import { organisation } from "./organisation.js";
import { overlay } from "./overlay.js";
import { inSeconds, points, rates, recordPlot, seconds, shortenedNote, timeAxis, unfinishedText, whole } from "./plots.js";
import { routeMap } from "./route_map.js";
import { foldedTable } from "./table.js";
import { byteSize, duration, moment, rounded } from "./units.js";
import { awardReason } from "./wording.js";

const BELOW_SPECIFICATION = 5; // of ContractEnd in words/auction/events.hpp

/** A column of durations. Its cells show their units; the CSV file has nanoseconds. */
const ms = (name, ns) => ({ name, unit: "ns", value: (row) => ns(row) ?? null, show: (row) => (ns(row) == null ? "–" : duration(ns(row))) });

/** A column of real numbers. The CSV file has all their digits. */
const real = (name, value) => ({ name, value, show: (row) => (value(row) == null ? "" : rounded(value(row), 4)) });

function highestView(trace, word, faults) {
  const views = [];
  let highest = -1;
  trace.eachSaid(["view_entered"], (row, said) => {
    if (said.view > highest) views.push([trace.time[row], (highest = said.view)]);
  });
  return points(`Highest ${word}`, word, views, faults);
}

function proposals(outcome) {
  if (!outcome.proposals) return null;
  return h("div", {}, shortenedNote(outcome, "proposals", "proposals"), foldedTable([
    { name: "proposal", value: (one) => one.name },
    { name: "client", value: (one) => one.client },
    { name: "status", value: (one) => one.status },
    { name: "reason", value: (one) => one.reason },
    { name: "slot", value: (one) => one.round_id },
    { name: "participants", value: (one) => one.participants.join(", ") },
    { name: "confidence", value: (one) => one.confidence, show: (one) => `${Math.round(100 * one.confidence)}%` },
    { name: "detected as Byzantine", value: (one) => one.byzantine_detected.map((each) => `${each.agent} (${each.type})`).join(", ") },
  ], outcome.proposals, "proposals", "proposal"));
}

function consensus(outcome, { trace, faults, work, lead }) {
  const rounds = outcome.rounds;
  const words = new Set(trace?.groups.map((group) => group.view_word).filter(Boolean));
  const word = words.size === 1 ? [...words][0] : "view";
  const phases = (round) => Object.entries(round.phases || {}).map(([name, count]) => `${name} ${count}`).join(", ");
  return section("Consensus",
    proposals(outcome),
    h("div", { class: "figures" },
      recordPlot("Decisions", work?.requests, { decided: "decisions of all replicas" }, faults),
      whole(trace, ["view_entered"], `Highest ${word}`, () => highestView(trace, word, faults))),
    lead(dagFigures(trace)),
    shortenedNote(outcome, "rounds", "slots"),
    foldedTable([
      { name: "slot", value: (round) => round.round_id },
      { name: "group", value: (round) => round.group },
      { name: "view", value: (round) => round.view },
      { name: "proposer", value: (round) => round.proposer },
      { name: "value", value: (round) => round.decision ?? round.proposal },
      { name: "decided", value: (round) => (round.consensus_reached ? "yes" : `no${round.reason ? `: ${round.reason}` : ""}`) },
      { name: "decided by", value: (round) => (round.participants || []).join(", ") },
      { name: "quorums by phase", value: phases },
      ms("latency", (round) => round.latency_ns),
    ], rounds, "rounds", "slot"));
}

/** `tasks` are those of the outcome, with their names. */
function holdings(trace, faults, tasks = []) {
  return whole(trace, ["task_held", "task_left", "contract_ended"], "Task assignment over time", () => holdingsChart(trace, faults, tasks));
}

function holdingsChart(trace, faults, tasks) {
  const names = new Map(tasks.filter((task) => task.name !== "task").map((task) => [`${task.auctioneer} ${task.task}`, task.name]));
  const nameOf = (auctioneer, task) => names.get(`${trace.nameOf(auctioneer)} ${task}`) || `task ${task}`;
  const hasSeveralAuctioneers = new Set(tasks.map((task) => task.auctioneer)).size > 1;

  const held = new Map();
  const bars = [];
  const rejected = new Set();
  trace.eachSaid(["contract_ended"], (row, said) => said.end === BELOW_SPECIFICATION && rejected.add(`${said.bidder} ${trace.agent[row]} ${said.task}`));
  trace.eachSaid(["task_held", "task_left"], (row, said) => {
    const key = `${trace.agent[row]} ${said.auctioneer} ${said.task}`;
    const bar = held.get(key);
    held.delete(key);
    if (said.executed === undefined) {
      if (bar) cutOff(trace, bar, trace.time[row], "awarded again");
      const shortName = nameOf(said.auctioneer, said.task);
      const name = hasSeveralAuctioneers ? `${shortName} of ${trace.nameOf(said.auctioneer)}` : shortName;
      bars.push({ row, agent: trace.agent[row], from: trace.time[row], name, shortName });
      held.set(key, bars[bars.length - 1]);
    } else if (bar) Object.assign(bar, { until: trace.time[row], label: `${bar.name}, ${said.reason}`, bad: !said.executed || rejected.has(key) });
  });

  for (const bar of held.values()) cutOff(trace, bar);
  return gantt("Task assignment over time", trace, bars, faults);
}

/** Describes the welfare in the words of the console. Older results do not say whether their optimum is only a bound, so they get no comparison. */
function welfareText({ paid, welfare, gap, optimum_is_bound: isBound, optimum_of_bids: ofBids }) {
  const comparison = gap == null || isBound === undefined ? ""
    : `, ${(100 * (1 - gap)).toFixed(2)}% of ${isBound ? "its upper bound" : "the optimum"}${ofBids ? " (from the bids)" : ""}`;
  return `Paid ${rounded(paid, 6)}, welfare ${rounded(welfare, 6)}${comparison}.`;
}

function auction(outcome, { trace, faults, lead }) {
  const tasks = outcome.auctions.flatMap((one) => one.tasks.map((task) => ({ auction: one.auction_id, auctioneer: one.auctioneer, ...task })));
  const bids = outcome.auctions.flatMap((one) => (one.bids || []).map((bid) => ({ auction: one.auction_id, auctioneer: one.auctioneer, ...bid })));
  // Each auctioneer numbers its own auctions and tasks.
  const auctioneer = new Set(tasks.map((task) => task.auctioneer)).size > 1 ? [{ name: "auctioneer", isKey: true, value: (row) => row.auctioneer }] : [];
  const scores = (bid, text) => Object.entries(bid.scores || {}).map(([name, value]) => `${name} ${text(value)}`).join(", ");

  let paid = 0;
  const payments = [];
  trace?.eachSaid(["bidder_paid"], (row, said) => payments.push([trace.time[row], (paid += said.amount / 1e6)]));

  return section("Auctions",
    outcome.welfare != null && h("p", {}, welfareText(outcome)),
    lead(holdings(trace, faults, tasks)),
    h("div", { class: "figures" }, whole(trace, ["bidder_paid"], "Cumulative payments", () => points("Cumulative payments", "total paid", payments, faults)),
      whole(trace, ["capability_assessed"], "Assessed reliability", () => assessments("Assessed reliability", trace, faults))),
    h("h3", {}, "Tasks"),
    shortenedNote(outcome, "auctions", "auctions"),
    foldedTable([
      ...auctioneer,
      { name: "auction", isKey: true, value: (task) => task.auction },
      { name: "task", isKey: true, value: (task) => task.task },
      { name: "name", value: (task) => task.name, onlyInCsv: tasks.every((task) => task.name === "task") },
      { name: "winner", value: (task) => task.winner },
      real("payment", (task) => task.payment),
      { name: "status", value: (task) => task.status },
      { name: "reason", value: (task) => task.reason, show: (task) => awardReason(task.reason ?? "") },
    ], tasks, "tasks", "task"),
    bids.length > 0 && h("h3", {}, "Bids"),
    outcome.auctions.some((one) => one.shortened?.bids) && h("p", { class: "note" }, "The table leaves out some losing bids of large auctions. A run with --tables lists all."),
    bids.length > 0 && foldedTable([
      ...auctioneer,
      { name: "auction", isKey: true, value: (bid) => bid.auction },
      { name: "task", isKey: true, value: (bid) => bid.task },
      { name: "bidder", isKey: true, value: (bid) => bid.bidder },
      real("price", (bid) => bid.price),
      real("score", (bid) => bid.score),
      { name: "score by criterion", value: (bid) => scores(bid, String), show: (bid) => scores(bid, (value) => rounded(value, 4)) },
      { name: "why infeasible", value: (bid) => bid.infeasible },
    ], bids, "bids", "bid"));
}

function bundles(outcome, { trace, faults, lead }) {
  return section("Task bundles",
    lead(whole(trace, ["bundles_begun", "bundle_agreed"], "Routes", () => routeMap(trace)), holdings(trace, faults)),
    foldedTable([
      { name: "agent", value: (one) => one.agent },
      { name: "tasks in route order", value: (one) => (one.tasks || []).join(", ") },
      { name: "agreed", value: (one) => (one.agreed ? "yes" : "no") },
      { name: "rounds", value: (one) => one.rounds },
    ], outcome.bundles, "bundles", "bundle"));
}

function hierarchy(outcome, { trace, faults, lead, failed }) {
  const bars = trace?.hasAll(EXECUTION_RECORDS) ? executionBars(trace, outcome.jobs.length > 1) : [];
  const { reviews, rejections } = outcome.changes ?? {};
  const tree = whole(trace, ["member_joined", "place_left"], "Reporting structure", () => organisation(trace));
  const chart = whole(trace, EXECUTION_RECORDS, "Task execution", () => gantt("Task execution", trace, bars, faults));
  return section("Hierarchy",
    reviews > 0 && h("p", {}, `Reviews: ${reviews}. Rejections: ${rejections}. The table of jobs counts the reviews of a task as one more task.`),
    failed && chart ? [lead(chart), tree] : lead(tree, chart),
    bars.length > 1 && load(bars, faults),
    foldedTable([
      { name: "job", value: (job) => jobName(job.job, trace) },
      { name: reviews ? "tasks completed, with reviews" : "tasks completed", value: (job) => job.completed },
      { name: "tasks failed", value: (job) => job.failed },
      ms("predicted makespan", (job) => job.predicted?.makespan),
      ms("measured makespan", (job) => job.measured?.makespan_ns),
      ms("turnaround time", (job) => job.turnaround_ns),
    ], outcome.jobs, "jobs", "job"),
    shortenedNote(outcome, "jobs", "jobs"));
}

/** Plots the number of agents that were busy at the same time. */
function load(bars, faults) {
  const parts = 120;
  const part = bars.reduce((end, bar) => Math.max(end, bar.until), 1) / parts;
  const busy = new Array(parts).fill(0);
  const counted = new Map(); // by agent: until when, because an agent with several cores counts once
  for (const { agent, from: start, until } of bars) {
    const from = Math.max(start, counted.get(agent) ?? 0);
    if (from >= until) continue;
    counted.set(agent, until);
    for (let i = Math.floor(from / part); i < parts && i * part < until; i++)
      busy[i] += (Math.min(until, (i + 1) * part) - Math.max(from, i * part)) / part;
  }

  return h("div", { class: "figures" }, curve({
    title: "Busy agents",
    x: timeAxis(busy.map((_, i) => seconds((i + 0.5) * part))),
    y: "agents",
    lines: [{ name: "agents", values: busy }],
    faults: inSeconds(faults),
  }));
}

function bufferLevels(trace, faults) {
  const levels = [];
  trace.eachSaid(["buffer_level"], (row, said) => levels.push([trace.time[row], said.level]));
  return points("Peak buffer occupancy", "messages", levels, faults);
}

function delivery(outcome, { trace, faults }) {
  return section("Message delivery", h("div", { class: "figures" },
    whole(trace, ["buffer_level"], "Peak buffer occupancy", () => bufferLevels(trace, faults))), facts(outcome));
}

const broadcast = (outcome) => section("Reliable broadcast", facts(outcome));

/** The operations of Maelstrom's clients, in the order of their invocations. */
function history(trace) {
  const operations = [];
  const open = new Map();
  const text = (value) => (value == null ? "" : typeof value === "string" ? value : exactText(value));
  trace.eachSaid(["operation_begun", "operation_ended"], (row, said) => {
    const key = `${trace.agent[row]} ${said.process}`;
    if (trace.subjectOf(row) === "operation_begun") {
      operations.push({ agent: trace.agent[row], from: trace.time[row], name: said.function, argument: text(said.value), end: "open" });
      open.set(key, operations[operations.length - 1]);
    } else if (open.has(key)) {
      Object.assign(open.get(key), { until: trace.time[row], end: said.end, result: said.problem || text(said.value) });
      open.delete(key);
    }
  });
  return operations;
}

function maelstrom(outcome, { trace, faults, work, lead }) {
  const records = ["operation_begun", "operation_ended"];
  const operations = trace?.hasAll(records) ? history(trace) : [];
  const ended = operations.filter((one) => one.until !== undefined);
  const ends = (end) => ended.filter((one) => one.end === end).map((one) => one.until).sort((a, b) => a - b);
  const bar = (one) => ({ ...one, until: one.until ?? trace.runEnd, label: `${one.name} ${one.argument}: ${one.end}`, bad: one.end !== "ok" });

  return section("Operations",
    h("div", { class: "figures" },
      !work && points("Operation latency", "latency", ended.map((one) => [one.until, (one.until - one.from) / 1e6]), faults, "ms",
        [unfinishedText({ offered: operations.length, completed: ended.length })]),
      rates("Operations by result", Object.entries({ ok: "--good", fail: "--bad", info: "--c5" }).map(([end, colour]) => [end, ends(end), colour]), faults, work?.operations)),
    lead(whole(trace, records, "Operations of each client", () => gantt("Operations of each client", trace, operations.map(bar), faults))),
    operations.length > 0 && foldedTable([
      { name: "client", value: (one) => trace.nameOf(one.agent) },
      { name: "invoked", unit: "ns", value: (one) => one.from, show: (one) => moment(one.from) },
      ms("latency", (one) => (one.until === undefined ? null : one.until - one.from)),
      { name: "function", value: (one) => one.name },
      { name: "argument", value: (one) => one.argument },
      { name: "outcome", value: (one) => one.end },
      { name: "result", value: (one) => one.result },
    ], operations, "operations", "operation"),
    facts(outcome));
}

/** The plain values of an outcome, and its objects of durations such as percentiles. */
function facts(outcome) {
  const shown = (name, value) => {
    if (typeof value === "number") return name.endsWith("_ns") ? duration(value) : /(^|_)bytes$/.test(name) ? byteSize(value) : rounded(value, 4);
    if (value === null || Array.isArray(value)) return null;
    if (typeof value !== "object") return String(value);
    const parts = name.endsWith("_ns") ? Object.entries(value).filter(([key, part]) => key !== "count" && key !== "variance" && typeof part === "number") : [];
    return parts.map(([key, part]) => `${key} ${duration(part)}`).join(", ") || null;
  };
  const rows = Object.entries(outcome).map(([name, value]) => [name.replace(/_ns$/, "").replaceAll("_", " "), shown(name, value)]);
  return h("dl", {}, rows.filter(([, text]) => text !== null).map(([name, text]) => [h("dt", {}, name), h("dd", {}, text)]));
}

/** If a run has several families, the first that has a picture opens the page. */
const VIEWS = { hierarchy, auction, bundles, maelstrom, consensus, broadcast, membership, gossip, coded, models, delivery, overlay };

/**
 * The picture with which a page is `leading`, if there is one, and the `others`: a section for each family. `work` is the data
 * of the work ledger by kind, or null if the run folder has no work_units.csv.
 */
export function families(outcomes, trace, faults, work, failed) {
  let leading = null;
  // A view passes its own pictures through this function, which keeps those of the first view.
  const lead = (...content) => {
    const pictures = content.flat().filter(Boolean);
    if (leading || !pictures.length) return pictures;
    leading = h("div", { class: "lead" }, pictures);
    return null;
  };

  const present = Object.keys(VIEWS).filter((family) => family in outcomes);
  const sections = new Map(present.map((family) => [family, VIEWS[family](outcomes[family], { trace, faults, work, lead, failed })]));
  return { leading, others: Object.entries(outcomes).map(([family, outcome]) => sections.get(family) ?? section(`Outcome: ${family}`, facts(outcome))) };
}
