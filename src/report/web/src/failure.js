// The sections on a failure: which faults it needs, and the work that was stuck.
import { commandLine } from "./command.js";
import { h, section } from "./dom.js";
import { duration, moment } from "./units.js";

const ROLES = {
  necessary: "Without any one of these faults, the check does not fail.",
  redundant: "The check also fails without any one of these faults.",
  sufficient: "The check fails with these faults alone.",
};

/** `test` is `cause_test` of verdict.json. Older runs and those of other commands have none. */
export function testedCauses(test, command) {
  const lines = test?.summary ?? ["not tested: which faults the failure needs, because the run was recorded without that test"];
  const row = (line) => {
    const [, label, clause] = line.match(/^(.*?): ([^]*)$/);
    return [h("dt", { title: ROLES[label] }, label), h("dd", {}, clause)];
  };
  return section("Which faults the failure needs",
    h("dl", { class: "findings", "aria-label": "cause test" }, lines.map(row)),
    !test && [h("p", {}, "This command repeats the run without each fault:"), commandLine(command)]);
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
