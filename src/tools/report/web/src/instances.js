// The figures and verdicts of each instance, for a run in which a family has several.
import { h, section } from "./dom.js";
import { table } from "./table.js";
import { duration } from "./units.js";

const STATES = { violated: "fails", vacuous: "untested" };

function checksText(checks) {
  const problems = Object.entries(checks).filter(([, { state }]) => STATES[state]).map(([name, { state }]) => `${name} ${STATES[state]}`);
  return problems.join(", ") || (Object.keys(checks).length ? "all pass" : "");
}

const marked = (value, bad) => h("span", { class: bad ? "bad wraps" : null }, String(value ?? ""));

/** One row for each kind of work of each instance. Null for a run without instances. */
export function instancesSection(instances) {
  if (!instances) return null;
  const rows = Object.entries(instances).flatMap(([name, { groups, checks, work, work_timing: timing }]) => {
    const failing = Object.values(checks).some(({ state }) => STATES[state]);
    const common = { name, groups: [...new Set(Object.values(groups).flat())].join(", "), checks: checksText(checks), failing };
    const kinds = Object.entries(work).map(([kind, counts]) => ({ ...common, kind, ...counts, timing: timing[kind] }));
    return kinds.length ? kinds : [common];
  });
  const latency = (name, key) => {
    const value = (row) => (row.timing?.latency_ns.count ? row.timing.latency_ns[key] : null);
    return { name, unit: "ns", value, show: (row) => (value(row) === null ? "" : duration(value(row))) };
  };
  return section("Instances",
    h("p", { class: "quiet" }, "Each instance is judged and measured apart. The other sections show the whole run."),
    table([
      { name: "instance", value: (row) => row.name },
      { name: "groups", value: (row) => row.groups },
      { name: "checks", value: (row) => row.checks, show: (row) => marked(row.checks, row.failing) },
      { name: "work", value: (row) => row.kind?.replaceAll("_", " ") },
      { name: "offered", value: (row) => row.offered },
      { name: "completed", value: (row) => row.completed, show: (row) => marked(row.completed, row.completed < row.offered) },
      latency("median latency", "p50"),
      latency("worst latency", "max"),
    ], rows, "instances"));
}
