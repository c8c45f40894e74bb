// The report of two runs: where they diverge, and their results side by side.
import { badge } from "./badge.js";
import { commandLine } from "./command.js";
import { h, section } from "./dom.js";
import { picture } from "./picture.js";
import { table } from "./table.js";
import { moment } from "./units.js";

/** The numbers of an object, by their paths. */
function numbersOf(object, path = "", found = new Map()) {
  for (const [key, value] of Object.entries(object)) {
    if (typeof value === "number") found.set(path + key, value);
    else if (value && typeof value === "object" && !Array.isArray(value)) numbersOf(value, `${path}${key}.`, found);
  }
  return found;
}

function sideBySide(runs) {
  const [a, b] = runs.map((run) => numbersOf({ ...run.metrics, ...run.outcome }));
  const rows = [...new Set([...a.keys(), ...b.keys()])].filter((name) => a.get(name) !== b.get(name));
  if (!rows.length) return h("p", {}, "All metrics and numeric outcomes are equal.");
  return table([
    { name: "metric", value: (name) => name },
    { name: "A", value: (name) => a.get(name) },
    { name: "B", value: (name) => b.get(name) },
    { name: "B − A", value: (name) => (a.has(name) && b.has(name) ? Number((b.get(name) - a.get(name)).toPrecision(6)) : null) },
  ], rows, "numbers");
}

export function reportOfTwo({ sentence, runs }) {
  const side = (content) => h("div", { class: "figures" }, runs.map((run, i) => h("div", {}, h("h3", {}, i ? "B" : "A"), content(run))));
  const events = (run) => h("ol", { class: "causes" }, run.parting.map((event, i) =>
    h("li", { class: i === run.parting.length - 1 ? "fault" : null }, h("time", {}, moment(event.time)), h("span", {}, event.text))),
    run.parting.length === 0 && h("li", {}, h("span", {}, "the run has ended")));
  return [
    h("h1", {}, sentence),
    side((run) => [
      h("p", {}, badge(run.verdict), run.story.sentence),
      (run.verdict.cause_test?.summary ?? []).map((line) => h("p", { class: "quiet" }, line)),
      commandLine(run.command)]),
    runs[0].parting && section("First divergence and its causes", side(events)),
    section("Metrics that differ", sideBySide(runs)),
    runs.some((run) => run.story.picture) && section("Space-time diagrams", runs.map((run, i) => run.story.picture && [h("h3", {}, i ? "B" : "A"), picture(run.story)])),
  ];
}
