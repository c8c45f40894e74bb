// The sections on a failure: its cause, which faults it needs, and the work that was stuck.
import { commandLine } from "./command.js";
import { h, section } from "./dom.js";
import { duration, moment } from "./units.js";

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
    return [h("dt", { title: ROLES[label] }, label), h("dd", {}, clause)];
  };
  return section("Which faults the failure needs",
    h("dl", { class: "findings", "aria-label": "cause test" }, lines.map(row)),
    !test && [h("p", {}, "This command repeats the run without each fault:"), commandLine(command)]);
}

const sentences = (label, texts) => h("ul", { class: "findings", "aria-label": label }, texts.map((text) => h("li", {}, text)));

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

/** What the page of a failed run starts with. */
export function failureCause({ verdict, story, effects, test_causes: command }) {
  const check = verdict.checks.find((one) => one.name === story.check && one.required);
  const faults = (role) => verdict.cause_test?.summary?.find((line) => line.startsWith(role))?.slice(role.length);
  const [needed, sufficient] = ["necessary: ", "sufficient: "].map(faults);
  return [
    check && h("p", { class: "findings" }, "The check ", h("code", {}, check.name), ` requires: ${check.required}`),
    needed && h("p", { class: "findings" }, h("strong", {}, "The failure needs: "), needed),
    sufficient && h("p", { class: "findings" }, h("strong", {}, "These faults together cause it: "), sufficient),
    effects.length > 0 && section("Faults and their effects",
      h("ul", { class: "findings", "aria-label": "faults and their effects" }, effects.map(faultAndEffects))),
    possibleCauses(verdict),
    testedCauses(verdict.cause_test, command),
  ];
}

export function stuckWork(stall) {
  const ending = stall.until === null ? "never ended" : `ended at ${moment(stall.until)}, after ${duration(stall.until - stall.from)}`;
  const wait = (one) => [
    h("dt", {}, "waited for"),
    h("dd", {}, `${one.for}, from ${moment(one.from)} ${one.open ? "until the end" : `for ${duration(one.length)}`}`),
    h("dt", {}, "in between"),
    h("dd", {}, one.between.length ? h("ul", {}, one.between.map((text) => h("li", {}, text))) : "no lost message, fault or earlier work was found"),
  ];
  return section(stall.until === null ? "Stuck work" : "Work that ended too late or failed",
    h("dl", { class: "findings", "aria-label": "stuck work" },
      h("dt", {}, "unit"), h("dd", {}, `${stall.unit}: began at ${moment(stall.from)} and ${ending}`),
      stall.waits.map(wait)));
}
