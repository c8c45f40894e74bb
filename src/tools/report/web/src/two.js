// The report of two runs: their results side by side, and where they diverge.
import { notesOf, warningsOf } from "./advisories.js";
import { badge } from "./badge.js";
import { commandLine } from "./command.js";
import { listed } from "./cut.js";
import { h, section } from "./dom.js";
import { storySteps, storyTitle } from "./story.js";
import { foldedTable } from "./table.js";
import { RUN_NAMES, workOfTwo, workSentence } from "./two_work.js";
import { moment } from "./units.js";

/** The numbers of an object, by their paths. */
function numbersOf(object, path = "", found = new Map()) {
  for (const [key, value] of Object.entries(object)) {
    if (typeof value === "number") found.set(path + key, value);
    else if (value && typeof value === "object" && !Array.isArray(value)) numbersOf(value, `${path}${key}.`, found);
  }
  return found;
}

/** These maps list only the names that have occurred. */
const NAMED_COUNT = /\.(\w+_by_kind|contract_ends|violations|asked|limits_reached)\.\w+$/;

function sideBySide(runs) {
  const [a, b] = runs.map((run) => numbersOf({ metrics: run.metrics, outcome: run.outcome }));
  for (const name of [...a.keys(), ...b.keys()].filter((each) => NAMED_COUNT.test(each)))
    for (const numbers of [a, b]) if (!numbers.has(name)) numbers.set(name, 0);

  const rows = [...new Set([...a.keys(), ...b.keys()])].filter((name) => a.get(name) !== b.get(name));
  if (!rows.length) return h("p", {}, "The single numbers of the metrics and outcomes are equal. Their lists are not compared.");
  return [h("p", { class: "quiet" }, "Each row is a path in the results. The latencies below `metrics` are those of single messages, not of the work."), foldedTable([
    { name: "metric", value: (name) => name },
    { name: "A", value: (name) => a.get(name) },
    { name: "B", value: (name) => b.get(name) },
    { name: "B − A", value: (name) => (a.has(name) && b.has(name) ? Number((b.get(name) - a.get(name)).toPrecision(6)) : null) },
  ], rows, "numbers", "metric")];
}

const OPTIONS_NAMED_MAX = 3;
const FIELDS_NAMED_MAX = 4;
const VALUE_LENGTH_MAX = 60;

/** Says which runs fail, and by which checks. */
function failureSentence(runs) {
  const [a, b] = runs.map(({ verdict }) => verdict.verdict === "fail" &&
    verdict.checks.filter((check) => check.verdict !== "pass").map(({ name }) => `\`${name}\``).join(", "));
  if (a === false && b === false) return null;
  if (a === false || b === false) return `Only ${a === false ? "B" : "A"} fails ${a || b}`.trim() + ".";
  return a === b ? `Both runs fail ${a}`.trim() + "." : `A fails ${a}, and B fails ${b}.`;
}

/** Says which value an option or a field has in each run. */
function valuesClause(name, [a, b]) {
  const shown = (value) => (value === null ? "not set" : `\`${value.length > VALUE_LENGTH_MAX ? `${value.slice(0, VALUE_LENGTH_MAX)}…` : value}\``);
  return `\`${name}\` is ${shown(a)} in A and ${shown(b)} in B`;
}

/** `options` are those of src/tools/report/page/option_differences.hpp. Only those of the first rank are named. */
function optionSentence(options) {
  if (!options.length) return "The two scenarios have the same options.";
  const named = Math.min(options.filter(({ rank }) => rank === options[0].rank).length, OPTIONS_NAMED_MAX);
  return `${listed(options.map(({ path, values }) => valuesClause(path, values)), named, "; ")}${named < options.length ? " in the table below" : ""}.`;
}

const optionSection = (options) => options.length > 0 && section("Options that differ",
  h("p", { class: "quiet" }, "The list includes the options that a run derives from the others."),
  foldedTable([
    { name: "option", value: (option) => option.path },
    ...RUN_NAMES.map((name, i) => ({ name, value: (option) => option.values[i] ?? "not set" })),
  ], options, "options", "option"));

/** The event that only this run has; undefined if the run has ended. */
const partingEvent = (run) => run.parting.find(({ role }) => role === "event" || role === "fault");

const hasStory = ({ story }) => story.steps.length > 0;

/** `divergence` has the `number` of the first event that differs, its `time` and its `fields`. Equal runs have none, and no sentence about their `releases`. */
export function reportOfTwo({ sentence, divergence, releases, options, runs }) {
  const side = (content) => h("div", { class: "figures" }, runs.map((run, i) => h("div", {}, content(run, RUN_NAMES[i]))));
  const events = (run, name) => [h("h3", {}, name), h("ol", { class: "causes" }, run.parting.map((event) =>
    h("li", { class: event === partingEvent(run) ? "fault" : null }, h("time", {}, moment(event.time)), h("span", {}, event.text))),
    run.parting.length === 0 && h("li", {}, h("span", {}, "the run has ended")))];
  const readsAlike = divergence && JSON.stringify(partingEvent(runs[0])) === JSON.stringify(partingEvent(runs[1]));
  const faults = divergence && !readsAlike && runs.map(partingEvent).map((event, i) =>
    event?.role === "fault" && event.time === divergence.time && ` In ${RUN_NAMES[i]}, ${event.text} at ${moment(event.time)}.`);
  const parting = divergence && section("First divergence and its causes",
    h("p", {}, sentence, faults, readsAlike && divergence.fields?.length > 0 &&
      ` The two events differ in their fields: ${listed(divergence.fields.map(({ name, values }) => valuesClause(name, values)), FIELDS_NAMED_MAX, "; ")}.`),
    side(events));

  // Runs that differ from their start have no common past that could explain anything. If only one fails, that past matters most.
  const failing = RUN_NAMES.filter((_, i) => runs[i].verdict.verdict === "fail");
  const place = divergence?.number === 0 || divergence?.time === 0 ? "last" : failing.length === 1 ? "first" : "after the work";
  const results = [failureSentence(runs), divergence ? workSentence(runs) : sentence].filter(Boolean);

  return [
    releases && h("p", { class: "note" }, releases),
    h("h1", {}, results.join(" ") || sentence),
    h("p", { class: "result" }, optionSentence(options)),
    side((run, name) => [
      h("p", {}, h("strong", { class: "side" }, name), badge(run.verdict), run.story.sentence),
      (run.verdict.cause_test?.summary ?? []).map((line) => h("p", { class: "quiet" }, line)),
      warningsOf(run.verdict),
      notesOf(run.verdict),
      commandLine(run.command)]),
    place === "first" && parting,
    workOfTwo(runs),
    place === "after the work" && parting,
    optionSection(options),
    section("Metrics that differ", sideBySide(runs)),
    runs.some(hasStory) && section("Space-time diagrams", runs.map((run, i) =>
      hasStory(run) && [h("h3", {}, `${RUN_NAMES[i]}: ${storyTitle(run.story, run.verdict.verdict === "pass")}`), storySteps(run.story)])),
    place === "last" && parting,
  ];
}
