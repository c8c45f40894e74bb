// The report of one run.
import { binds } from "./binds.js";
import { commandLine } from "./command.js";
import { h, section } from "./dom.js";
import { families } from "./families.js";
import { picture } from "./picture.js";
import { SpaceTime } from "./space_time.js";
import { table } from "./table.js";
import { Trace } from "./trace.js";
import { count, duration, moment } from "./units.js";
import { troubles } from "./troubles.js";

const WORDS = { pass: "PASS", fail: "FAIL", interrupted: "INTERRUPTED" };

/** The events that the verdict hangs on; a click shows one in the picture of the run. */
function causes(story, passed, pick) {
  if (!story.steps.length) return null;
  const step = (one) => h("li", { class: one.fault ? "fault" : null },
    h("time", {}, moment(one.time)),
    h("button", { type: "button", onclick: () => pick(one.row) }, one.text, one.fault && h("span", { class: "mark" }, one.fault.replaceAll("_", " "))));
  return section(passed ? "How the first one went" : "How it came to that",
    h("ol", { class: "causes" }, story.steps.map(step)),
    story.values.length > 0 && h("p", { class: "quiet" }, story.values.map(([name, meaning]) => `${name}: ${meaning}`).join(" · ")),
    story.picture && picture(story.picture));
}

function checksOf(checks) {
  if (!checks.length) return null;
  const mark = (check) => h("span", { class: check.verdict === "pass" ? "good" : "bad" }, check.verdict === "pass" ? "✔ holds" : "✘ broken");
  return section("What was checked", table([
    { name: "check", value: (check) => check.name },
    { name: "verdict", value: (check) => check.verdict, show: mark },
    ...(checks.some((check) => check.judged !== undefined) ? [{ name: "cases", value: (check) => check.judged }] : []),
    { name: "what it found", value: (check) => check.detail },
  ], checks, "checks"));
}

function numbers(metrics, verdict) {
  const latency = metrics.latency_ns || {};
  const dropped = Object.entries(metrics.messages_dropped_by_reason || {}).filter(([, value]) => value);
  const facts = [
    ["simulated time", duration(verdict.sim_time_s * 1e9)],
    ["messages", `${count(metrics.messages_sent)} sent, ${count(metrics.messages_delivered)} delivered, ${count(metrics.messages_dropped)} dropped`],
    dropped.length && ["dropped because of", dropped.map(([reason, value]) => `${reason.replaceAll("_", " ")}: ${count(value)}`).join(", ")],
    latency.count && ["time on the way", `${duration(latency.p50)} median, ${duration(latency.p99)} for 99 %, ${duration(latency.max)} at most`],
    ["bytes sent", count(metrics.bytes_sent)],
    ["timers fired", count(metrics.timers_fired)],
    ["fingerprint", verdict.fingerprint],
    ["scenario", `${verdict.scenario}, seed ${verdict.seed}, conclave ${verdict.version}`],
  ].filter(Boolean);
  return h("dl", {}, facts.map(([name, value]) => [h("dt", {}, name), h("dd", {}, value)]));
}

/** What is known of the chosen event, and ways to what led to it and what it led to. */
class Details {
  constructor(trace) {
    this.trace = trace;
    this.element = h("div", { class: "details", "aria-live": "polite" }, h("p", { class: "quiet" }, "Choose a message to see what it says, what caused it and what it caused."));
  }

  show(row, pick) {
    const { trace } = this;
    const way = (other) => h("li", {}, h("button", { type: "button", onclick: () => pick(other) }, `${moment(trace.time[other])}: ${trace.describe(other)}`));
    const effects = trace.effects(row);
    const link = `#event=${trace.agent[row]}.${trace.number[row]}`;
    this.element.replaceChildren(
      h("h3", {}, `${moment(trace.time[row])}: ${trace.describe(row)}`),
      h("dl", {}, trace.details(row).map(([name, value]) => [h("dt", {}, name), h("dd", {}, value)])),
      h("p", {}, "Caused by:"), h("ul", {}, trace.cause[row] === row ? h("li", {}, "nothing that is shown") : way(trace.cause[row])),
      h("p", {}, "Caused:"), h("ul", {}, effects.length ? effects.slice(0, 12).map(way) : h("li", {}, "nothing"),
        effects.length > 12 && h("li", {}, `and ${effects.length === 200 ? "many" : effects.length - 12} more`)),
      h("p", {}, h("a", { href: link }, "link to this moment")));
    history.replaceState(null, "", link);
  }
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
  return section(`From ${moment(lost.time)} on it could not be helped`,
    h("p", {}, "Whatever came later, without any further fault, the run failed. What happened then:"),
    h("ul", {}, lost.sentences.map((sentence) => h("li", {}, sentence))),
    lost.compare && [h("p", {}, "The nearest run that goes well, beside this one:"), commandLine(lost.compare)]);
}

export function runReport(about) {
  const { verdict, story } = about;
  const trace = about.roster && new Trace(about);
  let pick = () => {};
  let view;
  let details;
  if (trace) {
    details = new Details(trace);
    view = new SpaceTime(trace, (row) => pick(row));
    pick = (row) => {
      view.select(row);
      details.show(row, pick);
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
  };
  return [
    h("p", { class: "title" }, verdict.title),
    h("h1", {}, h("span", { class: `verdict ${verdict.verdict === "pass" ? "good" : "bad"}` }, WORDS[verdict.verdict] || verdict.verdict), " ", story.sentence),
    verdict.warnings.map((warning) => h("p", { class: "note" }, `Warning: ${warning}`)),
    causes(story, verdict.verdict === "pass", goTo),
    about.lost && noReturn(about.lost),
    section("The same again", commandLine(about.command),
      verdict.verdict === "fail" && [h("p", {}, "Only what the failure needs, as a scenario of its own:"), commandLine(about.smaller)]),
    checksOf(verdict.checks),
    trace ? h("div", {}, view.view(about.rows.share), details.element)
      : h("p", { class: "note" }, "The run was made without a trace: there is no picture of its messages. Run it again with the command above, without --no-trace, to have one."),
    families(about.outcome, trace, trace ? troubles(trace) : []),
    trace && binds(trace),
    section("Numbers", numbers(about.metrics, verdict)),
    section("The scenario, with every default", h("details", {}, h("summary", {}, "show"), h("pre", { tabindex: 0 }, about.scenario))),
  ];
}
