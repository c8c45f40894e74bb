// The sections on a failure: its cause, which faults it needs, and the work that was stuck.
import { commandLine } from "./command.js";
import { h, section } from "./dom.js";
import { withUnits } from "./wording.js";

const ROLES = {
  necessary: "Without any one of these faults, the check does not fail.",
  redundant: "The check also fails without any one of these faults.",
  sufficient: "The check fails with these faults alone.",
};

/** `test` is `cause_test` of verdict.json. Older runs and those of other commands have none. */
function testedCauses(test, command) {
  const lines = test?.summary ?? ["not tested: which faults the failure needs, because the run was recorded without that test"];
  const row = (line) => {
    const [, label, clause] = line.match(/^(.*?): ([^]*)$/);
    return [h("dt", { title: ROLES[label] }, label), h("dd", {}, withUnits(clause))];
  };
  return [h("dl", { class: "findings", "aria-label": "cause test" }, lines.map(row)),
    !test && [h("p", {}, "This command repeats the run without each fault:"), commandLine(command)]];
}

const sentences = (label, texts) => h("ul", { class: "findings", "aria-label": label }, texts.map((text) => h("li", {}, withUnits(text))));

/** The evidence for undone work or a failed check, without what the cause test has ruled out. Older runs have none. */
export function possibleCauses({ causes = [], cause_test: test }) {
  const evidence = causes.filter((cause) => !test?.superseded_causes?.includes(cause));
  return evidence.length > 0 && section("Possible causes", sentences("possible causes", evidence));
}

/** An entry of `causes` in a counterexample. Its comparisons with a run without the fault get their own lines. */
function faultAndEffects(text) {
  const [fault, ...effects] = text.split(/ (?=Only with(?:out)? it: |Without it, )/);
  return h("li", {}, fault, effects.length > 0 && h("ul", { class: "quiet" }, effects.map((effect) => h("li", {}, effect))));
}

export const faultEffects = (effects) => effects.length > 0 && section("Faults and their effects",
  h("ul", { class: "findings", "aria-label": "faults and their effects" }, effects.map(faultAndEffects)));

/** The few lines above the first picture of a failure: what the check requires, and which faults the failure needs. */
export function failureSummary({ verdict, story, test_causes: command }) {
  const check = verdict.checks.find((one) => one.name === story.check && one.required);
  return [
    check && h("p", { class: "findings" }, "The check ", h("code", {}, check.name), ` requires: ${check.required}`),
    testedCauses(verdict.cause_test, command),
  ];
}

/** Introduces the steps of a liveness failure, which have the unit's waits and their obstacles. */
export const stuckWork = ({ unit, until, waits }) => h("p", { class: "quiet stuck" },
  `The steps follow ${unit}.${until === null ? " It never ended." : ""}`,
  waits.filter((wait) => !wait.has_obstacle).map((wait) => ` No lost message, fault or earlier work was found in its wait for ${wait.for}.`));
