// The failed checks, aborted runs and warnings of a sweep: summarised by cause, and listed by run.
import { commandButton } from "./command.js";
import { h, section } from "./dom.js";
import { table } from "./table.js";

/** Why a run failed: [cause, detail] for each failed check, or for its status if it has no results. */
export function failuresOf(result) {
  if (result.status !== "ok") return [[result.status, result.reason]];
  if (result.verdict === "pass") return [];
  return result.failed_checks.length ? result.failed_checks : [["a check (its name was not recorded)", ""]];
}

/** A row for each cause. `causes(result)` lists [cause, detail, label, kind] for one run; the label is the cause by default. */
function summary(sweep, title, causes, name) {
  const groups = new Map();
  for (const run of sweep.runs) {
    for (const [cause, detail, label = cause, kind] of new Map(causes(run.result).map((entry) => [entry[0], entry])).values()) {
      if (!groups.has(cause)) groups.set(cause, { label, kind, detail, runs: [] });
      groups.get(cause).runs.push(run);
    }
  }
  const rows = [...groups.values()].sort((a, b) => b.runs.length - a.runs.length);
  const command = h("div", {});
  return rows.length > 0 && [command, table([
    { name: title, value: (group) => group.label },
    ...(rows.some((group) => group.kind) ? [{ name: "kind", value: (group) => group.kind }] : []),
    { name: "runs", value: (group) => group.runs.length },
    { name: "points", value: (group) => new Set(group.runs.map((run) => run.point)).size },
    ...(rows.some((group) => group.detail) ? [{ name: "detail of the first run", value: (group) => group.detail }] : []),
    { name: "reproduce", value: (group) => sweep.commandOf(group.runs[0]), show: (group) => commandButton(sweep.commandOf(group.runs[0]), command) },
  ], rows, name)];
}

function byRun(sweep) {
  // Failures come first, so that many warnings cannot push them off the table.
  const failed = ({ result }) => failuresOf(result).length > 0;
  const runs = [...sweep.runs.filter(failed), ...sweep.runs.filter((run) => !failed(run) && run.result.warnings.length)];
  const described = (run) => failuresOf(run.result).map(([cause, detail]) => (detail ? `${cause}: ${detail}` : cause));
  const list = (name, texts) => runs.some((run) => texts(run).length) && {
    name,
    value: (run) => texts(run).join(" | "),
    show: (run) => h("div", {}, texts(run).map((text) => h("div", {}, text))),
  };
  const command = h("div", {});
  const untested = runs.some(failed) &&
    h("p", { class: "quiet" }, "A sweep does not test which faults a failure needs. The command that reproduces a run does.");
  return runs.length > 0 && [untested, command, table([
    ...sweep.parameterColumns((run) => run.point).filter((column) => column.name !== "seed"),
    { name: "seed", value: (run) => (Number.isSafeInteger(Number(run.seed)) ? Number(run.seed) : run.seed) },
    { name: "verdict", value: ({ result }) => (result.status === "ok" ? result.verdict : result.status) },
    list("failures", described),
    list("warnings", (run) => run.result.warnings),
    { name: "reproduce", value: (run) => sweep.commandOf(run), show: (run) => commandButton(sweep.commandOf(run), command) },
  ].filter(Boolean), runs, "runs")];
}

/** The sections; each is false if it would be empty. */
export function problemSections(sweep) {
  const byTopic = (topics) => topics.map(([key, text, kind]) => [key, "", text, kind]);
  const titled = (title, content) => content && section(title, content);
  return {
    failures: titled('Failures', summary(sweep, 'failed check or status', failuresOf, 'failures')),
    warnings: titled('Warnings', summary(sweep, 'warning', (result) => byTopic(result.warning_topics), 'warnings')),
    notes: titled('Notes', summary(sweep, 'note', (result) => byTopic(result.note_topics), 'notes')),
    runs: titled('Runs with failures or warnings', byRun(sweep)),
  };
}
