// The section for overlay graphs.
import { section } from "./dom.js";
import { table } from "./table.js";
import { rounded } from "./units.js";

export function overlay(outcome) {
  const graphs = Object.entries(outcome).map(([name, graph]) => ({ name, ...graph }));
  const decimal = (name, value) => ({ name, value, show: (graph) => rounded(value(graph), 3) });
  return section("Overlays", table([
    { name: "overlay", value: (graph) => graph.name },
    { name: "members", value: (graph) => graph.members },
    { name: "edges", value: (graph) => graph.edges },
    { name: "minimum degree", value: (graph) => graph.degree.min },
    decimal("mean degree", (graph) => graph.degree.mean),
    { name: "maximum degree", value: (graph) => graph.degree.max },
    { name: "components", value: (graph) => graph.components },
    decimal("mean distance", (graph) => graph.distance.mean),
    { name: "longest distance", value: (graph) => graph.distance.max },
    { name: "distances", value: (graph) => (graph.distance.sampled ? "sampled" : "exact") },
  ], graphs, "overlays"));
}
