// The run's work by kind.
import { h, section } from "./dom.js";
import { table } from "./table.js";
import { duration, rounded } from "./units.js";

function timingTable(timing) {
  const rows = Object.entries(timing).map(([kind, figures]) => ({ kind: kind.replaceAll("_", " "), ...figures }));
  const time = (name, ns) => ({ name, unit: "ns", value: ns, show: (row) => (ns(row) == null ? "–" : duration(ns(row))) });
  return rows.length > 0 && [h("h3", {}, "Throughput, and latency from the offer"), table([
    { name: "kind", value: (row) => row.kind },
    { name: "completed per second", value: (row) => row.completed_per_s, show: (row) => rounded(row.completed_per_s, 4) },
    time("measured from", (row) => row.from_ns),
    time("until", (row) => row.until_ns),
    time("median", (row) => row.latency_ns.p50),
    time("99th percentile", (row) => row.latency_ns.p99),
    time("maximum", (row) => row.latency_ns.max),
  ], rows, "work timing")];
}

/** `work` and `work_timing` are those of verdict.json. Older runs lack them. */
export function workSection({ work = {}, work_timing: timing = {} }) {
  const rows = Object.entries(work ?? {}).map(([kind, counts]) => ({ kind: kind.replaceAll("_", " "), ...counts }));
  if (!rows.length) return null;
  const undone = (name) => ({ name, value: (row) => row[name], show: (row) => h("span", { class: row[name] > 0 ? "bad" : null }, String(row[name])) });
  return section("Work",
    table([
      { name: "kind", value: (row) => row.kind },
      { name: "offered", value: (row) => row.offered },
      { name: "completed", value: (row) => row.completed },
      undone("failed"),
      undone("open"),
    ], rows, "work"),
    timingTable(timing));
}
