// The section for failure detectors. It needs only the outcome, so it also works for runs without a trace.
import { curve } from "./curve.js";
import { h, section } from "./dom.js";
import { inSeconds, seconds, timeAxis } from "./plots.js";
import { table } from "./table.js";
import { count, duration, rounded } from "./units.js";

const time = (name, key) => ({ name, unit: "ns", value: (row) => row[key], show: (row) => (row[key] == null ? "–" : duration(row[key])) });

function summary(outcome) {
  const spread = (name, { median, max }) => median != null && [name, `median ${duration(median)}, maximum ${duration(max)}`];
  const rows = [
    ["members", count(outcome.members)],
    ["failures", `${count(outcome.failures)}, of which ${count(outcome.detected)} detected by all`],
    spread("time to first suspicion", outcome.first_suspicion_ns),
    spread("time to first declaration", outcome.first_declaration_ns),
    spread("time until all are informed", outcome.all_informed_ns),
    spread("time to rejoin", outcome.rejoin_ns),
    ["false suspicions", count(outcome.false_suspicions)],
    ["false deaths", count(outcome.false_deaths)],
    ["live members listed as dead at the end", count(outcome.live_listed_dead_at_end)],
    ["probes", `${count(outcome.probes)}, of which ${count(outcome.failed_probes)} failed`],
    ["per member and period", `${rounded(outcome.messages_per_member_period, 3)} messages, ${rounded(outcome.bytes_per_member_period, 3)} B`],
  ].filter(Boolean);
  return h("dl", {}, rows.map(([name, value]) => [h("dt", {}, name), h("dd", {}, value)]));
}

export function membership(outcome, { faults, lead }) {
  const steps = outcome.series;
  const plot = (title, y, lines) => steps.length > 1 && curve({
    title,
    x: timeAxis(steps.map((step) => seconds(step.until_ns))),
    y,
    lines: Object.entries(lines).map(([key, name]) => ({ name, values: steps.map((step) => step[key]) })),
    faults: inSeconds(faults),
  });
  return section("Membership",
    summary(outcome),
    lead(steps.length > 1 && h("div", { class: "figures" },
      plot("Members down and listed as dead", "members", { down: "down", listed_dead: "listed as dead, mean over live members" }),
      outcome.false_suspicions + outcome.false_deaths > 0 &&
        plot("False accusations", "per interval", { false_suspicions: "false suspicions", false_deaths: "false deaths" }))),
    h("div", { class: "figures" },
      plot("Membership messages", "messages per second", { messages_per_s: "messages" }),
      plot("Membership traffic", "bytes per second", { bytes_per_s: "bytes" })),
    outcome.detections.length > 0 && table([
      { name: "member", value: (row) => row.member },
      time("down at", "down_at_ns"),
      time("first suspicion after", "first_suspicion_ns"),
      time("first declaration after", "first_declaration_ns"),
      time("all informed after", "all_informed_ns"),
      time("restart after", "restart_ns"),
    ], outcome.detections, "detections"));
}
