// The report of two runs: their results side by side, and where they diverge.
import { badge } from "./badge.js";
import { commandLine } from "./command.js";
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
  if (!rows.length) return h("p", {}, "All metrics and numeric outcomes are equal.");
  return [h("p", { class: "quiet" }, "Each row is a path in the results. The latencies below `metrics` are those of single messages, not of the work."), foldedTable([
    { name: "metric", value: (name) => name },
    { name: "A", value: (name) => a.get(name) },
    { name: "B", value: (name) => b.get(name) },
    { name: "B − A", value: (name) => (a.has(name) && b.has(name) ? Number((b.get(name) - a.get(name)).toPrecision(6)) : null) },
  ], rows, "numbers", "metric")];
}

const hasStory = ({ story }) => story.steps.length > 0;

/** `divergence` has the `number` of the first event that differs, and its `time`. Equal runs have none, and no sentence about their `releases`. */
export function reportOfTwo({ sentence, divergence, releases, runs }) {
  const side = (content) => h("div", { class: "figures" }, runs.map((run, i) => h("div", {}, content(run, RUN_NAMES[i]))));
  const events = (run, name) => [h("h3", {}, name), h("ol", { class: "causes" }, run.parting.map((event, i) =>
    h("li", { class: i === run.parting.length - 1 ? "fault" : null }, h("time", {}, moment(event.time)), h("span", {}, event.text))),
    run.parting.length === 0 && h("li", {}, h("span", {}, "the run has ended")))];
  const readsAlike = divergence && JSON.stringify(runs[0].parting.slice(-1)) === JSON.stringify(runs[1].parting.slice(-1));
  const parting = divergence && section("First divergence and its causes",
    h("p", {}, sentence, readsAlike && " The two events differ only in fields that `conclave diff` shows."), side(events));

  // Runs that differ from their start have no common past that could explain anything. If only one fails, that past matters most.
  const failing = RUN_NAMES.filter((_, i) => runs[i].verdict.verdict === "fail");
  const place = divergence?.number === 0 || divergence?.time === 0 ? "last" : failing.length === 1 ? "first" : "after the work";
  const results = [failing.length === 1 && `Only ${failing[0]} fails.`, divergence && workSentence(runs)].filter(Boolean);

  return [
    releases && h("p", { class: "note" }, releases),
    h("h1", {}, results.join(" ") || sentence),
    side((run, name) => [
      h("p", {}, h("strong", { class: "side" }, name), badge(run.verdict), run.story.sentence),
      (run.verdict.cause_test?.summary ?? []).map((line) => h("p", { class: "quiet" }, line)),
      commandLine(run.command)]),
    place === "first" && parting,
    workOfTwo(runs),
    place === "after the work" && parting,
    section("Metrics that differ", sideBySide(runs)),
    runs.some(hasStory) && section("Space-time diagrams", runs.map((run, i) =>
      hasStory(run) && [h("h3", {}, `${RUN_NAMES[i]}: ${storyTitle(run.story, run.verdict.verdict === "pass")}`), storySteps(run.story)])),
    place === "last" && parting,
  ];
}
