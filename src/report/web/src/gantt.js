// A Gantt chart: a lane for each agent and a bar for each task.
import { h, svg } from "./dom.js";
import { figure } from "./figure.js";
import { duration, moment, ticks } from "./units.js";

const BARS_MAX = 4000;
const LANE_ROWS_MAX = 8;
const [LEFT, RIGHT, TOP, LANE] = [110, 24, 6, 22];

/** The bars in the order of their starts, each in the first row of its lane that is free. */
function stack(bars) {
  const ends = new Map();
  const rows = new Map();
  for (const bar of bars) {
    const lane = ends.get(bar.lane) ?? [];
    const free = lane.findIndex((end) => end <= bar.from);
    const row = free >= 0 ? free : Math.min(lane.length, LANE_ROWS_MAX - 1);
    lane[row] = Math.max(lane[row] ?? 0, bar.until);
    ends.set(bar.lane, lane);
    rows.set(bar, row);
  }
  return { rowOf: (bar) => rows.get(bar), rowsIn: (lane) => ends.get(lane).length };
}

/** `bars` are { lane, from, until, name, label, bad? }, times in ns; `faults` are spans that are shaded behind them. */
export function gantt(title, bars, faults = []) {
  if (!bars.some((bar) => bar.until > bar.from)) return null;
  const shown = bars.slice(0, BARS_MAX);
  const lanes = [...new Set(shown.map((bar) => bar.lane))].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const end = Math.max(...shown.map((bar) => bar.until), 1);
  const width = 1100;
  const { rowOf, rowsIn } = stack(shown);
  const places = new Map();
  let bottom = TOP;
  for (const lane of lanes) {
    places.set(lane, bottom);
    bottom += rowsIn(lane) * LANE;
  }
  const y = (one) => places.get(one.lane) + rowOf(one) * LANE;
  const height = bottom + 24;
  const x = (time) => LEFT + (time / end) * (width - LEFT - RIGHT);
  const bar = (one) => svg("rect", {
    x: x(one.from).toFixed(1), y: y(one) + 3, width: Math.max(x(one.until) - x(one.from), 1).toFixed(1), height: LANE - 6,
    class: one.bad ? "bar bad" : "bar", fill: one.bad ? "#b3261e" : "#0072b2", "fill-opacity": 0.9, stroke: x(one.until) - x(one.from) > 4 ? "#fff" : null, "stroke-width": 0.5,
  }, svg("title", {}, `${one.label}: ${moment(one.from)} to ${moment(one.until)}, ${duration(one.until - one.from)}`));
  const drawing = svg("svg", {
    xmlns: "http://www.w3.org/2000/svg", viewBox: `0 0 ${width} ${height}`, role: "img", "aria-label": title, "font-family": "sans-serif", "font-size": 12,
  },
    faults.map(([from, until]) => from < end && svg("rect", { x: x(from), width: x(Math.min(until, end)) - x(from), y: TOP, height: bottom - TOP, fill: "#b3261e", opacity: 0.1 })),
    lanes.map((lane) => svg("text", { x: LEFT - 8, y: places.get(lane) + 15, "text-anchor": "end" }, lane)),
    shown.map(bar),
    shown.map((one) => x(one.until) - x(one.from) > 7 * one.name.length + 8 &&
      svg("text", { x: (x(one.from) + 4).toFixed(1), y: y(one) + 15, style: "fill: #fff", "pointer-events": "none" }, one.name)),
    ticks(0, end, 8).map((time) => svg("text", { x: x(time), y: height - 6, "text-anchor": "middle" }, duration(time))));
  const rows = () => [["agent", "from [ns]", "until [ns]", "task"], ...bars.map((one) => [one.lane, one.from, one.until, one.label])];
  return figure(title, { drawing: () => drawing.outerHTML, rows },
    bars.length > BARS_MAX && h("p", { class: "note" }, `The chart shows the first ${BARS_MAX} of ${bars.length} bars. The CSV file has all of them.`),
    h("div", { class: "picture tall", tabindex: 0, role: "region", "aria-label": title }, drawing));
}
