// The report of one run.
import { notesOf, warningsOf } from "./advisories.js";
import { badge } from "./badge.js";
import { commandLine } from "./command.js";
import { contents } from "./contents.js";
import { folded, h, section, withCode } from "./dom.js";
import { EventPanel } from "./event_panel.js";
import { failureSummary, faultEffects, possibleCauses, stuckWork } from "./failure.js";
import { families } from "./families.js";
import { faultIntervals, faultTimeline } from "./fault_intervals.js";
import { instancesSection } from "./instances.js";
import { latencySection } from "./latency.js";
import { movement } from "./movement.js";
import { legendOf } from "./picture.js";
import { SpaceTime } from "./space_time.js";
import { storySteps, storyTitle } from "./story.js";
import { foldedTable, table } from "./table.js";
import { Trace } from "./trace.js";
import { byteSize, count, counted, duration, moment } from "./units.js";
import { bottleneckText, usageTables } from "./utilisation.js";
import { withMicro, withUnits } from "./wording.js";
import { limitPlotsToWork, plottedWork, workSections } from "./work.js";

/** From this number of agents on, a picture with a mark for each of them says little at a glance. */
const MANY_AGENTS = 200;

/** The agents, beside the network with its bottleneck, the faults and the console's line for each family. Older runs lack those lines. */
function setup({ agents, groups, network, faults }, bottleneck, summaries = {}) {
  // A line breaks between its items, unless one is too long.
  const items = (text) => text.replace(/(;| ·) /g, "$1\n").split("\n").map((item, i) => [i > 0 && " ", h("span", {}, withCode(item))]);
  const entry = (name, text, ...more) => [h("dt", {}, name), h("dd", {}, items(withUnits(text)), more)];
  return h("div", { class: "setup", role: "group", "aria-label": "setup" },
    h("dl", {}, h("dt", {}, counted(agents, "agent")), groups.map((group) => h("dd", {}, group))),
    h("dl", {}, entry("network", network, bottleneck && [" · ", h("span", { class: "bottleneck" }, withCode(`bottleneck: ${bottleneck}`))]), entry("faults", faults)),
    Object.keys(summaries).length > 0 && h("dl", { class: "summaries" }, Object.entries(summaries).map(([name, text]) => entry(name, text))));
}

/** The events that explain the verdict. A click shows one in the space-time diagram. */
function causes(story, passed, pick) {
  return story.steps.length > 0 ? section(storyTitle(story, passed), story.stuck && stuckWork(story.stuck), storySteps(story, pick)) : null;
}

function checksOf(checks, story) {
  if (!checks.length) return null;
  const state = (check) => (check.applies === false ? "not applicable" : check.kind === "vacuous" ? "untested" : check.verdict);
  const mark = (check) => h("span", { class: { pass: "good", "not applicable": "quiet" }[state(check)] ?? "bad" },
    `${{ pass: "✔", fail: "✘", "not applicable": "–" }[state(check)] ?? "?"} ${state(check)}`);
  const checked = ({ cases, judged }) => (cases ? cases.held + cases.violated : judged);
  const isHeadline = ({ name, shown }) => name === story.check && story.sentence.toLowerCase().endsWith(`${shown}.`.toLowerCase());
  const unjudged = ["excused", "undecided"].filter((name) => checks.some((check) => check.cases?.[name] > 0));
  const columns = [
    { name: "check", value: (check) => check.name },
    { name: "verdict", value: state, show: mark },
    ...(checks.some((check) => checked(check) !== undefined) ? [{ name: "cases checked", value: checked }] : []),
    ...unjudged.map((name) => ({ name: name === "excused" ? "skipped" : name, value: (check) => check.cases?.[name] })),
    { name: "detail", value: (check) => check.shown, show: (check) => (isHeadline(check) ? "see the headline" : withMicro(check.shown)) },
  ];
  const isUneventful = checks.every((check) => state(check) === "pass" || check.applies === false);
  const idle = checks.filter((check) => check.applies === false).length;
  const summary = `Show the ${counted(checks.length - idle, "check")}${idle > 0 ? `, and ${count(idle)} that ${idle === 1 ? "does" : "do"} not apply` : ""}`;
  return section("Checks", isUneventful ? foldedTable(columns, checks, "checks", "check", summary) : table(columns, checks, "checks"));
}

function messageCounts({ messages_sent: sent, messages_duplicated: duplicated = 0, messages_delivered: delivered, messages_dropped: dropped,
  messages_to_crashed: crashed }) {
  const flying = sent + duplicated - delivered - dropped;
  return `${count(sent)} sent${duplicated ? ` and ${count(duplicated)} duplicated` : ""}: ${count(delivered)} delivered` +
    `${crashed ? ` (${count(crashed)} to crashed agents)` : ""}, ${count(dropped)} dropped` + (flying > 0 ? `, ${count(flying)} in flight` : "");
}

function numbers({ metrics, verdict, seed }) {
  const latency = metrics.latency_ns || {};
  const { disk, tcp } = metrics;
  const byName = (counts) => Object.entries(counts ?? {}).filter(([, value]) => value > 0).sort((a, b) => b[1] - a[1])
    .map(([name, value]) => `${name.replaceAll("_", " ")}: ${count(value)}`).join(", ");
  const [kinds, dropped] = [byName(metrics.messages_by_kind), byName(metrics.messages_dropped_by_reason)];
  const facts = [
    ["simulated time", duration(verdict.sim_time_s * 1e9)],
    ["messages", messageCounts(metrics)],
    kinds && ["sent, by kind", kinds],
    dropped && ["dropped, by reason", dropped],
    latency.count && ["message latency", `median about ${duration(latency.p50)}, 99th percentile about ${duration(latency.p99)}, maximum ${duration(latency.max)}`],
    ["bytes sent", byteSize(metrics.bytes_sent)],
    tcp && ["TCP", `${count(tcp.segments)} segments, ${count(tcp.lost_segments)} lost, ${count(tcp.timeouts)} timeouts`],
    tcp && ["mean wait in TCP", `${duration(tcp.waited_ns.for_window)} for the congestion window, ${duration(tcp.waited_ns.for_repair)} for retransmissions, ${duration(tcp.waited_ns.at_core_links)} at core links`],
    disk && ["disks", `${count(disk.writes)} writes, ${count(disk.syncs)} syncs, ${count(disk.writes_lost)} writes lost`],
    disk?.syncs && ["wait for a sync", `median about ${duration(disk.wait_ns.p50)}, 99th percentile about ${duration(disk.wait_ns.p99)}, maximum ${duration(disk.wait_ns.max)}`],
    disk?.bottleneck && ["bottleneck", `the disk of ${disk.busiest}, ${Math.round(disk.utilisation * 100)}% utilised`],
    ["timers fired", count(metrics.timers_fired)],
    ["fingerprint", verdict.fingerprint],
    ["scenario", `${verdict.scenario}, seed ${seed}, conclave ${verdict.version}`],
  ].filter(Boolean);
  return h("dl", {}, facts.map(([name, value]) => [h("dt", {}, name), h("dd", {}, value)]));
}

/** The row that the page's address names. */
function addressed(trace) {
  const [, agent, number] = location.hash.match(/^#event=(\d+)\.(\d+)$/) || [];
  if (agent === undefined) return null;
  const row = trace.agent.findIndex((one, i) => one === Number(agent) && trace.number[i] === Number(number));
  return row < 0 ? null : row;
}

/** The point of no return, where a search has found it. */
function noReturn(lost) {
  return section(`Point of no return: ${moment(lost.time)}`,
    h("p", {}, "From this time on, the run fails even if no further fault is injected. The events at that time:"),
    h("ul", {}, lost.sentences.map((sentence) => h("li", {}, sentence))),
    lost.compare && [h("p", {}, "Compare this run with the closest passing run:"), commandLine(lost.compare)]);
}

/** Stands in place of the space-time diagram. There is a `reason` if the run could not be repeated. */
function missingTrace({ reason, command }) {
  const [sentence, ...details] = (reason || "this run was recorded without a trace").split("\n");
  return h("div", { role: "group", "aria-label": "missing trace" },
    h("p", { class: "note" }, `The report has no space-time diagram, because ${sentence}${details.length ? "" : "."}`),
    details.length > 0 && h("pre", { tabindex: 0 }, details.join("\n")),
    h("p", {}, "For a new run with its settings:"), commandLine(command));
}

/** The period [from, until] of the first few requests, as many as leave room to see their phases; null without any. */
function firstRequests(work) {
  const [REQUESTS_MAX, LATENCIES_MAX] = [3, 8];
  const all = (work?.latencies ?? []).map(([ended, latency]) => ({ from: ended - latency, until: ended, latency }));
  if (!all.length) return null;

  // The very first ones may wait for an election.
  const median = all.map(({ latency }) => latency).sort((a, b) => a - b)[(all.length - 1) >> 1];
  const usual = all.filter(({ latency }) => latency <= 2 * median).sort((a, b) => a.from - b.from).slice(0, REQUESTS_MAX);
  const { from } = usual[0];
  const until = Math.max(...usual.map((request) => request.until).filter((end) => end - from <= LATENCIES_MAX * median));
  return until > from ? [Math.max(from - median / 10, 0), until + median / 4] : null;
}

export function runReport(about) {
  const { verdict, story } = about;
  const failed = verdict.verdict === "fail";
  const trace = about.roster && new Trace(about);
  const faults = faultIntervals(about.faults, trace?.end);

  let pick = () => {};
  let view;
  let details;
  if (trace) {
    details = new EventPanel(trace, (row) => pick(row), (direction) => view.step(direction));
    view = new SpaceTime(trace, legendOf(story.picture), (row) => pick(row), failed ? null : firstRequests(about.work_plots?.requests ?? about.work_plots?.transactions));
    pick = (row) => {
      view.select(row);
      details.show(row);
    };
    const follow = () => {
      const row = addressed(trace);
      if (row !== null) goTo(row);
    };
    addEventListener("hashchange", follow);
    setTimeout(follow);
  }
  const goTo = (row) => {
    const around = Math.max(trace.slowest * 4, 1000);
    view.show(trace.time[row] - around, trace.time[row] + around);
    pick(row);
    view.canvas.scrollIntoView({ block: "center" });
    view.canvas.focus({ preventScroll: true });
  };

  limitPlotsToWork(about);
  const { movement: travel, ...outcomes } = about.outcome;
  const { leading, others } = families(about.map ? outcomes : about.outcome, trace, faults, plottedWork(about), failed);
  const map = about.map && travel && movement(travel, about.map, faults);
  const work = workSections(about, trace, faults);
  const steps = causes(story, verdict.verdict === "pass", goTo);

  // A Gantt chart shows where late work lost its time. Without a chart, the picture of an agreement or an auction is its pattern of messages.
  const leadsWithSteps = steps && (failed ? !(story.stuck && leading?.querySelector(".bar"))
    : !leading && ["request", "broadcast", "auction", "auctioned"].includes(story.work.split(" ")[0]));
  const isCrowded = !failed && about.setup.agents >= MANY_AGENTS && (!leading || Boolean(leading.querySelector(".picture")));
  const [first, second] = leadsWithSteps ? [h("div", { class: "lead" }, steps), leading] : [leading, steps];
  const evidence = [failed && faultEffects(about.effects), possibleCauses(verdict), about.lost && noReturn(about.lost)];
  const results = [instancesSection(verdict.instances), notesOf(verdict)];
  const latency = latencySection(about);
  const timeline = trace && faultTimeline(about, trace);

  const head = [
    h("p", { class: "title" }, verdict.title),
    h("h1", {}, badge(verdict), " ", withMicro(story.sentence)),
    setup(about.setup, bottleneckText(verdict), failed ? {} : verdict.summaries), // the cause of a failure needs the room
    failed && failureSummary(about),
    warningsOf(verdict),
  ];

  // The list of contents follows the first entry of the opening.
  const openings = {
    failed: [first, leadsWithSteps ? [evidence, second] : [second, evidence], work.main, results, latency, map, timeline],
    crowded: [work.main, steps, latency, timeline, results, evidence, leading && section("The agents", leading), map],
    usual: [first, work.main, results, evidence, latency, map, second, timeline],
  };
  const body = [
    ...openings[failed ? "failed" : isCrowded ? "crowded" : "usual"],
    work.other,
    section("Reproduce this run", commandLine(about.command),
      failed && [h("p", {}, "Shrink the failure to a minimal scenario:"), commandLine(about.smaller)]),
    checksOf(verdict.checks, story),
    trace ? h("div", {}, view.view(), details.element) : missingTrace(about.no_trace),
    others,
    section("Metrics", numbers(about), usageTables(about.metrics)),
    section("Resolved scenario", folded("Show the scenario with all defaults", h("pre", { tabindex: 0 }, about.scenario))),
  ];
  return [head, body[0], contents(body), body.slice(1)];
}
