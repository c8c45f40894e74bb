// How busy the links, processors and disks of a run were.
import { folded, h, svg, withCode } from "./dom.js";
import { shortenedNote } from "./plots.js";
import { table } from "./table.js";
import { counted, duration, rounded } from "./units.js";

/** The console's summary names a bottleneck from the same utilisation on. */
const BOTTLENECK_LEAST = 0.5;
const SHOWN_LEAST = 0.005; // less would be rounded to 0%

const percent = (share) => `${Math.round(100 * share)}%`;

/** `replica[0] uplink, 84% utilised`, if a resource was busy enough. Older runs do not list their resources. */
export function bottleneckText({ busiest_resources: [busiest] = [] }) {
  return busiest?.utilisation >= BOTTLENECK_LEAST && `${busiest.name}, ${percent(busiest.utilisation)} utilised`;
}

/** A bar for each of the busiest resources. */
export function busiestResources({ busiest_resources: all }) {
  if (!all) return null;
  const shown = all.filter(({ utilisation }) => utilisation >= SHOWN_LEAST);
  if (!shown.length) return h("p", { class: "quiet" }, "No link, processor or disk was as much as 1% utilised.");

  const bar = (share) => svg("svg", { viewBox: "0 0 1 1", preserveAspectRatio: "none", "aria-hidden": "true" }, svg("rect", { width: share, height: 1 }));
  return h("figure", {}, h("figcaption", {}, h("strong", {}, "Utilisation of the busiest resources")),
    h("dl", { class: "usage", "aria-label": "busiest resources" },
      shown.map(({ name, utilisation }) => [h("dt", {}, withCode(name)), h("dd", {}, bar(utilisation)), h("dd", {}, percent(utilisation))])));
}

/** The hosts and core links that the metrics list. */
export function usageTables(metrics) {
  const share = (name, key) => ({ name, value: (row) => row[key], show: (row) => `${rounded(100 * row[key], 2)}%` });
  const { hosts = [], links = [] } = metrics;
  return [
    hosts.length > 0 && folded(`Show the utilisation of ${counted(hosts.length, "host")}`,
      shortenedNote(metrics, "hosts", "hosts, the busiest first"),
      h("p", { class: "quiet" }, "Message handling adds up over a host's processors, so it can exceed 100%."),
      table([
        { name: "host", value: (row) => row.host },
        { name: "agents", value: (row) => row.agents },
        share("sending", "sending"), share("receiving", "receiving"), share("message handling", "handling"), share("computing", "computing"),
        { name: "total queueing delay", unit: "ns", value: (row) => row.waited_ns, show: (row) => duration(row.waited_ns) },
      ], hosts, "hosts")),
    links.length > 0 && folded(`Show the utilisation of ${counted(links.length, "core link")}`,
      shortenedNote(metrics, "links", "links, the busiest first"),
      table([
        { name: "link", value: (row) => row.link }, share("mean", "mean"), share("peak", "peak"),
        ...links.some((row) => "waited_ns" in row)
          ? [{ name: "total queueing delay", unit: "ns", value: (row) => row.waited_ns, show: (row) => duration(row.waited_ns) }]
          : [],
      ], links, "links")),
  ];
}
