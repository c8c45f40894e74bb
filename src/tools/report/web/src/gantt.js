// A Gantt chart: a bar for each task, and a lane for each agent or, if there are many, for each set of agents.
import { cut } from "./cut.js";
import { h, isNarrow, svg } from "./dom.js";
import { faultMarks, markElements, NO_FAULTS } from "./fault_marks.js";
import { figure, figureNotes } from "./figure.js";
import { downtimeBands, lanesOf } from "./lanes.js";
import { FAULT_KEY, legend, savedDrawing } from "./saved_drawing.js";
import { duration, moment, timeTicks } from "./units.js";

const BARS_MAX = 4000;
const [RIGHT, TOP, ROW, SHARED_LANE, LANE_MAX] = [24, 6, 22, 30, 180];
const NAMED_BAR_LEAST = 13; // of its height
/** The first kind that a bar has decides its colour. */
const BAR_KINDS = [
  { key: "bad", fill: "#b3261e", text: "failed, rejected or unfinished" },
  { key: "preempted", fill: "#a87400", text: "preempted" },
  { key: "spawned", fill: "#008a65", text: "created during the run" },
];
const kindOf = (bar) => BAR_KINDS.find((kind) => bar[kind.key]);

/** The bars in the order of their starts, each in the first row of its agent that is free. */
function stack(bars) {
  const ends = new Map();
  const rows = new Map();
  for (const bar of bars) {
    const own = ends.get(bar.agent) ?? [];
    const free = own.findIndex((end) => end <= bar.from);
    const row = free >= 0 ? free : own.length;
    own[row] = bar.until;
    ends.set(bar.agent, own);
    rows.set(bar, row);
  }
  return { rowOf: (bar) => rows.get(bar), rowsOf: (agent) => ends.get(agent).length };
}

/** Gives each lane its `top` and `height`, and returns a bar's [top, height]. The more agents and rows a lane has, the thinner they are. */
function layOut(lanes, bars, chartTop) {
  const { rowOf, rowsOf } = stack(bars);
  const places = new Map();
  let top = chartTop;
  for (const lane of lanes) {
    Object.assign(lane, { top, height: lane.agents.length > 1 ? SHARED_LANE : Math.min(rowsOf(lane.agents[0]) * ROW, LANE_MAX) });
    lane.agents.forEach((agent, i) => places.set(agent, [lane, i]));
    top += lane.height;
  }

  return (bar) => {
    const [lane, i] = places.get(bar.agent);
    const strip = (lane.height - 6) / lane.agents.length;
    const pitch = strip / rowsOf(bar.agent);
    const hasGaps = rowsOf(bar.agent) > 1;
    return [lane.top + 3 + i * strip + rowOf(bar) * pitch, hasGaps ? 0.85 * pitch : pitch];
  };
}

/** `bars` are { agent, from, until, name, shortName?, label } and keys of BAR_KINDS, times in ns; `faults` are those of fault_intervals.js. */
export function gantt(title, trace, bars, faults = NO_FAULTS) {
  if (!bars.some((bar) => bar.until > bar.from)) return null;

  const { shown, notice } = cut(bars, BARS_MAX, "bars", "The CSV file has all.");
  const lanes = lanesOf(trace, [...new Set(shown.map((bar) => bar.agent))].sort((a, b) => a - b));
  const end = Math.max(...shown.map((bar) => bar.until), 1);
  const width = isNarrow() ? 500 : 1100;
  const left = lanes.some((lane) => lane.agents.length > 1) ? 190 : 110;
  const x = (time) => left + (Math.min(time, end) / end) * (width - left - RIGHT);
  const starts = faultMarks(faults.starts.filter(({ time }) => time < end), x, [left, width - RIGHT]);
  const chartTop = TOP + starts.height;
  const place = layOut(lanes, shown, chartTop);
  const bottom = lanes.reduce((sum, lane) => sum + lane.height, chartTop);

  const bar = (one) => {
    const [top, height] = place(one);
    const length = x(one.until) - x(one.from);
    const whole = height >= NAMED_BAR_LEAST;
    const name = whole && [one.name, one.shortName].find((words) => words && length > 7 * words.length + 8);
    return [
      svg("rect", {
        x: x(one.from).toFixed(1), y: top.toFixed(2), width: Math.max(length, 1).toFixed(1), height: height.toFixed(2), class: one.bad ? "bar bad" : "bar",
        fill: kindOf(one)?.fill ?? "#0072b2", "fill-opacity": 0.9, stroke: height > 4 && length > 4 ? "#fff" : null, "stroke-width": 0.5,
      }, svg("title", {}, `${whole ? "" : `${trace.nameOf(one.agent)}, `}${one.label}: ${moment(one.from)} to ${moment(one.until)}, ${duration(one.until - one.from)}`)),
      name && svg("text", { x: (x(one.from) + 4).toFixed(1), y: (top + height / 2 + 4).toFixed(1), style: "fill: #fff", "pointer-events": "none" }, name),
    ];
  };

  const downtimes = downtimeBands(trace, lanes).filter((band) => band.from < end).map(({ lane, from, until, top, bottom: below }) => svg("rect", {
    class: "down", x: x(from), width: x(until) - x(from), y: lanes[lane].top + 3 + top * (lanes[lane].height - 6),
    height: (below - top) * (lanes[lane].height - 6), fill: "#777", opacity: 0.4,
  }));

  const drawing = svg("svg", {
    xmlns: "http://www.w3.org/2000/svg", viewBox: `0 0 ${width} ${bottom + 24}`, role: "img", "aria-label": title, "font-family": "sans-serif", "font-size": 12,
  },
    faults.spans.map(([from, until]) => from < end &&
      svg("rect", { x: x(from), width: x(until) - x(from), y: chartTop, height: bottom - chartTop, fill: "#b3261e", opacity: 0.1 })),
    downtimes,
    lanes.map((lane) => svg("text", { x: left - 8, y: lane.top + (lane.agents.length > 1 ? 19 : 15), "text-anchor": "end" }, lane.label)),
    shown.map(bar),
    markElements(starts.marks, chartTop, bottom),
    timeTicks(0, end, isNarrow() ? 5 : 8).map(([time, label]) => svg("text", { x: x(time), y: bottom + 18, "text-anchor": "middle" }, label)));

  const rows = () => [["agent", "from [ns]", "until [ns]", "task"], ...bars.map((one) => [trace.nameOf(one.agent), one.from, one.until, one.label])];
  const keys = [...BAR_KINDS.filter((kind) => shown.some((one) => kindOf(one) === kind)), ...(downtimes.length ? [{ fill: "#c9c9c9", text: "agent down" }] : []),
    ...(faults.spans.some(([from]) => from < end) ? [FAULT_KEY] : [])];
  return figure(title, { drawing: () => savedDrawing(title, drawing, keys, [notice]), rows },
    figureNotes([notice]),
    legend(keys),
    h("div", { class: "picture tall", tabindex: 0, role: "region", "aria-label": title }, drawing));
}
