// The section for the layer `coded`. It needs only the outcome, so it also works for runs without a trace.
import { curve } from "./curve.js";
import { h, section } from "./dom.js";
import { shortenedNote, shortenedText } from "./plots.js";
import { table } from "./table.js";
import { count, duration } from "./units.js";

const MARKS = [50, 67, 90, 100];
const MEASURES = ["members", "stake"];

const time = (name, ns) => ({ name, unit: "ns", value: ns, show: (row) => (ns(row) == null ? "never" : duration(ns(row))) });

function uploadCurve(outcome) {
  const members = outcome.by_member;
  return members.length > 1 && curve({
    title: "Upload by member",
    x: { name: "member", isCount: true, values: members.map((_, i) => i) },
    y: "upload [MB]",
    lines: [{ name: "upload", values: members.map((member) => member.upload_bytes / 1e6) }],
    notes: [shortenedText(outcome, "by_member", "members")],
  });
}

function totals(outcome) {
  const { repair, upload_bytes: upload } = outcome;
  const timeTo = (times) => (times.count ? `median ${duration(times.p50)}, worst ${duration(times.max)} (${count(times.count)} of ${count(outcome.broadcasts)} broadcasts)` : "never");
  const traffic = (sent) => `${count(sent.fragments)} fragments, ${count(sent.bytes)} bytes in ${count(sent.messages)} messages`;
  const counts = (byName) => Object.entries(byName).map(([name, number]) => `${name} ${count(number)}`).join(", ");
  const rows = [
    ["broadcasts", `${count(outcome.complete)} of ${count(outcome.broadcasts)} reached all members`],
    outcome.byzantine_broadcasts > 0 && ["by Byzantine origins", `${count(outcome.byzantine_broadcasts)} more, with ${count(outcome.rejections)} rejections`],
    ...MEASURES.flatMap((measure) => MARKS.map((mark) => [`time to ${mark}% of the ${measure}`, timeTo(outcome[`time_to_${mark}_${measure}_ns`])])),
    ["upload per member", `mean ${count(upload.mean)} bytes, maximum ${count(upload.max)} by ${upload.max_member}`],
    ["first hop", traffic(outcome.dispersal)],
    ["second hop", traffic(outcome.relay)],
    ["useless fragments", counts(outcome.useless_fragments)],
    ["repair", repair.requests > 0 ? `${count(repair.requests)} requests completed ${count(repair.deliveries)} deliveries; ${traffic(repair)}` : "no requests"],
    Object.keys(outcome.limits_reached).length > 0 && ["limits reached", counts(outcome.limits_reached)],
  ];
  return h("dl", {}, rows.filter(Boolean).map(([name, text]) => [h("dt", {}, name), h("dd", {}, text)]));
}

export function coded(outcome, { lead }) {
  if (outcome.broadcasts + outcome.byzantine_broadcasts === 0) return section("Coded broadcasts", h("p", { class: "quiet" }, "No broadcast was coded."));
  return section("Coded broadcasts",
    lead(uploadCurve(outcome)),
    totals(outcome),
    shortenedNote(outcome, "by_broadcast", "broadcasts"),
    outcome.by_broadcast.length > 0 && table([
      { name: "origin", value: (one) => one.origin },
      { name: "kind", value: (one) => one.kind },
      time("dispersed", (one) => one.dispersed_ns),
      { name: "payload bytes", value: (one) => one.payload_bytes },
      { name: "slices", value: (one) => one.slices },
      { name: "members reached", value: (one) => one.reached },
      ...MARKS.map((mark) => time(`to ${mark}% of the members`, (one) => one[`time_to_${mark}_members_ns`])),
      time("to 67% of the stake", (one) => one.time_to_67_stake_ns),
    ], outcome.by_broadcast, "coded broadcasts"));
}
