// The failed checks, aborted runs, warnings and missing values of a sweep: summarised by cause, and listed by run.
import { commandColumns } from "./command.js";
import { cut } from "./cut.js";
import { folded, h, section, withCode } from "./dom.js";
import { table } from "./table.js";
import { count } from "./units.js";

const LABELS_MAX = 20;
const UNFOLDED_RUNS_MAX = 12;

/** Why a run failed: [cause, detail] for each failed check, or for its status if it has no results. */
function failuresOf(result) {
  if (result.status !== "ok") return [[result.status, result.reason]];
  if (result.verdict === "pass") return [];
  return result.failed_checks.length ? result.failed_checks : [["a check (its name was not recorded)", ""]];
}

/** The first label of a group, and the others folded away. */
function labelsOf({ labels }) {
  const [first, ...others] = labels.values();
  const { shown, notice } = cut(others, LABELS_MAX, "texts", "`conclave sweep export` has the others.");
  return h("div", {}, withCode(first), others.length > 0 &&
    h("details", {}, h("summary", {}, `${others.length} more of this kind`), [...shown, notice].filter(Boolean).map((text) => h("p", {}, text))));
}

/**
 * A row for each cause. `causesOf(result)` lists { cause, detail?, kind?, topic?, label? } for one run. A row has one label
 * for each of its topics; the default is the cause.
 */
function summary(sweep, title, causesOf, name) {
  const groups = new Map();
  for (const run of sweep.runs) {
    for (const { cause, detail, kind, topic = cause, label = cause } of causesOf(run.result)) {
      if (!groups.has(cause)) groups.set(cause, { kind, detail, labels: new Map(), runs: [] });
      const { labels, runs } = groups.get(cause);
      if (!labels.has(topic)) labels.set(topic, label);
      if (runs[runs.length - 1] !== run) runs.push(run);
    }
  }

  const rows = [...groups.values()].sort((a, b) => b.runs.length - a.runs.length);
  const command = h("div", {});
  const example = rows.some((group) => group.kind && group.runs.length > 1) &&
    h("p", { class: "quiet" }, "One row for each kind, with the text of its first run.");
  return rows.length > 0 && [example, command, table([
    { name: title, value: (group) => [...group.labels.values()].join(" | "), show: labelsOf },
    ...(rows.some((group) => group.kind) ? [{ name: "kind", value: (group) => group.kind }] : []),
    { name: "runs", value: (group) => group.runs.length },
    { name: "points", value: (group) => new Set(group.runs.map((run) => run.point)).size },
    ...(rows.some((group) => group.detail) ? [{ name: "detail of the first run", value: (group) => group.detail }] : []),
    ...commandColumns(rows, (group) => sweep.commandOf(group.runs[0]), command),
  ], rows, name)];
}

/** Returns a function that names the metrics which a run lacks. A default metric counts only if other runs of its point have it. */
function lackedMetrics(sweep) {
  const byName = new Map(sweep.metrics.map((metric) => [metric.name, metric]));
  return ({ point, result }) => [...new Set(result.lacks.map((name) => byName.get(name))
    .filter((metric) => metric && (!sweep.hasDefaultMetrics || metric.estimates[point].size > 0)).map((metric) => metric.part_of ?? metric.name))];
}

function byRun(sweep, lacked) {
  // Failures come first, so that many warnings cannot push them off the table.
  const failed = ({ result }) => failuresOf(result).length > 0;
  const passed = sweep.runs.filter((run) => !failed(run));
  const runs = [...sweep.runs.filter(failed), ...passed.filter((run) => lacked(run).length > 0),
    ...passed.filter((run) => !lacked(run).length && run.result.warnings.length > 0)];
  const described = (run) => failuresOf(run.result).map(([cause, detail]) => (detail ? `${cause}: ${detail}` : cause));
  const list = (name, texts) => runs.some((run) => texts(run).length) && {
    name,
    value: (run) => texts(run).join(" | "),
    show: (run) => h("div", {}, texts(run).map((text) => h("div", {}, withCode(text)))),
  };

  const command = h("div", {});
  const untested = runs.some(failed) &&
    h("p", { class: "quiet" }, "A sweep does not test which faults a failure needs. The command that reproduces a run does.");
  const listed = table([
    ...sweep.parameterColumns((run) => run.point).filter((column) => column.path !== "seed"),
    { name: "seed", isKey: true, value: (run) => (Number.isSafeInteger(Number(run.seed)) ? Number(run.seed) : run.seed) },
    { name: "verdict", value: ({ result }) => (result.status === "ok" ? result.verdict : result.status) },
    list("failures", described),
    list("no value for", lacked),
    list("warnings", (run) => run.result.warnings),
    ...commandColumns(runs, sweep.commandOf, command),
  ].filter(Boolean), runs, "runs");

  // The sections above have each cause once, so a long list would mostly repeat them.
  return runs.length > 0 && [untested, runs.length <= UNFOLDED_RUNS_MAX ? [command, listed]
    : folded(`Show the ${count(runs.length)} runs`, command, listed)];
}

/** The sections; each is false if it would be empty. */
export function problemSections(sweep) {
  // Texts without a kind, as earlier versions stored them, are alike if only their numbers differ.
  const byKind = (topics) => topics.map(([topic, label, kind]) =>
    ({ cause: kind === "other" ? label.replace(/\d+(\.\d+)?/g, "0") : kind, kind, topic, label }));
  const byCheck = (result) => failuresOf(result).map(([cause, detail]) => ({ cause, detail }));
  const lacked = lackedMetrics(sweep);
  const hasGaps = sweep.runs.some((run) => lacked(run).length > 0);
  const titled = (title, content) => content && section(title, content);
  return {
    failures: titled('Failures', summary(sweep, 'failed check or status', byCheck, 'failures')),
    warnings: titled('Warnings', summary(sweep, 'warning', (result) => byKind(result.warning_topics), 'warnings')),
    notes: titled('Notes', summary(sweep, 'note', (result) => byKind(result.note_topics), 'notes')),
    runs: titled(hasGaps ? 'Runs with failures, warnings or missing values' : 'Runs with failures or warnings', byRun(sweep, lacked)),
  };
}
