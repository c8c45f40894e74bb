// The report of two runs: where they part, and their results side by side.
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
  if (!rows.length) return h("p", {}, "All numbers of the results are equal.");
  return table([
    { name: "number", value: (name) => name },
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
      h("p", {}, h("span", { class: `verdict ${run.verdict.verdict === "pass" ? "good" : "bad"}` }, run.verdict.verdict.toUpperCase()), run.story.sentence),
      commandLine(run.command)]),
    runs[0].parting && section("What led to the first difference, and that", side(events)),
    section("Numbers that differ", sideBySide(runs)),
    runs.some((run) => run.story.picture) && section("How they went", runs.map((run, i) => run.story.picture && [h("h3", {}, i ? "B" : "A"), picture(run.story.picture)])),
  ];
}
