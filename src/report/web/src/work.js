// The run's work by kind, and the evidence for why some of it is not done.
import { h, section } from "./dom.js";
import { table } from "./table.js";

/** `work` and `causes` are those of verdict.json. Older runs have neither. */
export function workSection({ work = {}, causes = [] }) {
  const rows = Object.entries(work ?? {}).map(([kind, counts]) => ({ kind: kind.replaceAll("_", " "), ...counts }));
  if (!rows.length && !causes.length) return null;
  const undone = (name) => ({ name, value: (row) => row[name], show: (row) => h("span", { class: row[name] > 0 ? "bad" : null }, String(row[name])) });
  return section("Work",
    rows.length > 0 && table([
      { name: "kind", value: (row) => row.kind },
      { name: "offered", value: (row) => row.offered },
      { name: "completed", value: (row) => row.completed },
      undone("failed"),
      undone("open"),
    ], rows, "work"),
    causes.length > 0 && [h("h3", {}, "Possible causes"), h("ul", { "aria-label": "possible causes" }, causes.map((cause) => h("li", {}, cause)))]);
}
