// The section for dissemination layers. It needs only the outcome, so it also works for runs without a trace.
import { curve } from "./curve.js";
import { h, section } from "./dom.js";
import { table } from "./table.js";
import { count, duration, rounded } from "./units.js";

const MARKS = [50, 90, 99, 100];

/** Rounds down, so that only complete coverage reads as 100%. */
const percent = (share) => `${Math.floor(share * 1e4) / 100}%`;
const time = (name, ns) => ({ name, unit: "ns", value: ns, show: (row) => (ns(row) == null ? "never" : duration(ns(row))) });

function coverageCurve(steps) {
  return steps.length > 1 && curve({
    title: "Coverage over time",
    x: { name: "time since the offer", unit: "ms", values: steps.map((step) => step.after_ns / 1e6) },
    y: "live peers reached [%]",
    lines: [{ name: "coverage", values: steps.map((step) => step.coverage * 100) }],
  });
}

function hopsCurve(receipts) {
  return receipts.length > 1 && curve({
    title: "Receipts by hop count",
    x: { name: "hops", isCount: true, values: receipts.map((_, i) => i + 1) },
    y: "receipts",
    lines: [{ name: "receipts", values: receipts }],
  });
}

function totals(outcome) {
  const { receivers, hops } = outcome;
  const timeTo = (times) => (times.count ? `median ${duration(times.median)}, worst ${duration(times.worst)} (${count(times.count)} of ${count(outcome.messages)} messages)` : "never");
  const kinds = Object.entries(outcome.control_by_kind).map(([kind, volume]) => `${kind} ${count(volume.messages)}`).join(", ");
  const rows = [
    ["messages", `${count(outcome.complete)} of ${count(outcome.messages)} reached all live peers`],
    receivers.live > 0 && ["coverage", `${percent(outcome.coverage)}, lowest ${percent(outcome.coverage_least)}`],
    receivers.down > 0 && ["peers that were down", `${count(receivers.down)} receipts not counted, of which ${count(receivers.caught_up)} happened later`],
    ...MARKS.map((mark) => [`time to ${mark}%`, timeTo(outcome[`time_to_${mark}_ns`])]),
    hops.most > 0 && ["hops", `mean ${rounded(hops.mean, 3)}, maximum ${hops.most}`],
    outcome.receipts > 0 && ["duplicates", `${count(outcome.duplicates)}, ${rounded(outcome.duplicates_per_receipt, 3)} per receipt`],
    outcome.rejected > 0 && ["rejected envelopes", count(outcome.rejected)],
    ["payload", `${count(outcome.payload_bytes)} bytes in ${count(outcome.payload_copies)} copies`],
    ["control", `${count(outcome.control_bytes)} bytes in ${count(outcome.control_messages)} messages${kinds && `: ${kinds}`}`],
  ];
  return h("dl", {}, rows.filter(Boolean).map(([name, text]) => [h("dt", {}, name), h("dd", {}, text)]));
}

export function gossip(outcome, { lead }) {
  const listed = outcome.by_message;
  const curves = [coverageCurve(outcome.coverage_over_time), hopsCurve(outcome.hops.receipts)];
  return section("Gossip",
    lead(curves.some(Boolean) && h("div", { class: "figures" }, curves)),
    totals(outcome),
    listed.length < outcome.messages && h("p", { class: "quiet" }, `The table lists the first ${count(listed.length)} messages.`),
    listed.length > 0 && table([
      { name: "origin", value: (one) => one.origin },
      { name: "kind", value: (one) => one.kind },
      time("published", (one) => one.published_ns),
      { name: "coverage", value: (one) => one.coverage, show: (one) => h("span", { class: one.coverage < 1 ? "bad" : null }, percent(one.coverage)) },
      ...MARKS.map((mark) => time(`to ${mark}%`, (one) => one[`time_to_${mark}_ns`])),
      { name: "hops", value: (one) => one.hops_most },
      { name: "duplicates", value: (one) => one.duplicates },
      { name: "payload bytes", value: (one) => one.payload_bytes },
    ], listed, "gossip messages"));
}
