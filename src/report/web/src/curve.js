// Line and scatter plots with shaded fault intervals. Each can be saved as SVG and as CSV.
import uPlot from "uplot";
import { h, svg } from "./dom.js";
import { figure } from "./figure.js";
import { FAULT_KEY, legend, savedDrawing } from "./saved_drawing.js";
import { tickLabel, ticks } from "./units.js";

const COLOURS = ["--c1", "--c2", "--c3", "--c4", "--c5", "--c6", "--c7"];
const CHARACTER_WIDTH = 7.5; // of a 12 px font, at most

/** The y range: it includes zero and all values. */
function yRange(lines) {
  let [low, high] = [0, 0];
  for (const { values } of lines)
    for (const value of values) if (value != null) [low, high] = [Math.min(low, value), Math.max(high, value)];
  const margin = 0.06 * (high - low);
  return margin > 0 ? [low < 0 ? low - margin : 0, high > 0 ? high + margin : 0] : [0, 1];
}

function xRange({ values }) {
  const [from, until] = [values[0], values[values.length - 1]];
  const margin = from === until ? Math.abs(from) / 2 || 1 : 0;
  return [from - margin, until + margin];
}

const labelWidth = (labels) => Math.max(...labels.map((label) => label.length), 1) * CHARACTER_WIDTH;

const faultKeys = ({ x, faults = [] }) => (faults.some(([begin, end]) => begin < xRange(x)[1] && end > xRange(x)[0]) ? [FAULT_KEY] : []);

function drawing(shown) {
  const { title, x, y, lines, faults = [] } = shown;
  const [[from, until], [low, high]] = [xRange(x), yRange(lines)];
  const yTicks = ticks(low, high, 6);
  const [width, top, bottom] = [640, 8, 258];
  const [left, right, height] = [labelWidth(yTicks.map(tickLabel)) + 36, width - 20, bottom + 40];
  const across = (value) => Number((left + ((value - from) / (until - from)) * (right - left)).toFixed(1));
  const up = (value) => Number((bottom - ((value - low) / (high - low)) * (bottom - top)).toFixed(1));
  const text = (px, py, words, more) => svg("text", { x: px, y: py, "font-size": 12, fill: "#333", ...more }, words);
  const shades = faults.map(([begin, end]) => {
    const [a, b] = [across(Math.max(begin, from)), across(Math.min(end, until))];
    return b > a && svg("rect", { x: a, width: b - a, y: top, height: bottom - top, fill: "#b3261e", opacity: 0.12 });
  });
  const style = getComputedStyle(document.documentElement);
  const keys = lines.map((line, i) => ({ fill: style.getPropertyValue(COLOURS[i % COLOURS.length]).trim(), text: line.name }));
  const curves = lines.map((line, i) => {
    const stroke = keys[i].fill;
    const points = x.values.flatMap((value, j) => (line.values[j] == null ? [] : [[across(value), up(line.values[j])]]));
    return [
      !line.dots && svg("polyline", { points: points.join(" "), fill: "none", stroke, "stroke-width": 1.6 }),
      (line.dots || points.length < 40) && points.map(([cx, cy]) => svg("circle", { cx, cy, r: 2.5, fill: stroke })),
    ];
  });
  const plot = svg("svg", { viewBox: `0 0 ${width} ${height}` }, shades,
    ticks(from, until, 6).map((value) => text(across(value), bottom + 18, tickLabel(value), { "text-anchor": "middle" })),
    yTicks.map((value) => [
      svg("line", { x1: left, x2: right, y1: up(value), y2: up(value), stroke: "#ddd" }),
      text(left - 6, up(value) + 4, tickLabel(value), { "text-anchor": "end" })]),
    curves,
    text((left + right) / 2, bottom + 34, x.name, { "text-anchor": "middle" }),
    text(0, 0, y, { "text-anchor": "middle", transform: `translate(16 ${(top + bottom) / 2}) rotate(-90)` }));
  return savedDrawing(title, plot, [...keys.filter((key) => lines.length > 1 || key.text !== y), ...faultKeys(shown)]);
}

const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

function paintFaults(plot, faults) {
  plot.ctx.fillStyle = colour("--shade");
  for (const [from, until] of faults) {
    const left = Math.max(plot.valToPos(from, "x", true), plot.bbox.left);
    const right = Math.min(plot.valToPos(until, "x", true), plot.bbox.left + plot.bbox.width);
    if (right > left) plot.ctx.fillRect(left, plot.bbox.top, right - left, plot.bbox.height);
  }
}

function plotOptions({ x, y, lines, faults = [], height = 240 }, width) {
  const axis = { stroke: colour("--quiet"), grid: { stroke: colour("--line"), width: 1 }, ticks: { stroke: colour("--line") }, labelSize: 20 };
  const whole = (from, until) => from <= x.values[0] && until >= x.values[x.values.length - 1];
  return {
    width,
    height,
    scales: {
      x: { time: false, range: (_, from, until) => (whole(from, until) ? xRange(x) : [from, until]) },
      y: { range: (plot) => yRange(lines.filter((_, i) => plot.series[i + 1].show)) },
    },
    axes: [
      { ...axis, label: x.name, size: 34 },
      { ...axis, label: y, values: (_, marks) => marks.map(tickLabel), size: (_, labels) => labelWidth(labels ?? []) + 20 },
    ],
    series: [{ label: x.name }, ...lines.map((line, i) => ({
      label: line.name,
      stroke: colour(COLOURS[i % COLOURS.length]),
      width: line.dots ? 0 : 1.6,
      spanGaps: true,
      points: line.dots ? { show: true, size: 5, fill: colour(COLOURS[i % COLOURS.length]) } : { show: x.values.length < 40 },
    }))],
    hooks: { drawClear: [(plot) => paintFaults(plot, faults)] },
  };
}

/**
 * A figure.
 * - `x` is { name, values }: the values ascend.
 * - `y` is the title of the y axis, with its unit.
 * - `lines` are { name, values, dots? }: a value or null for each x.
 * - `faults` are intervals [from, until] on the x axis.
 */
export function curve(shown) {
  const { title, x, y, lines } = shown;
  const holder = h("div", { role: "img", "aria-label": `${title}: ${y} against ${x.name}. The CSV file has the values.` });
  let plot;
  const draw = () => {
    plot?.destroy();
    plot = new uPlot(plotOptions(shown, Math.max(holder.clientWidth, 280)), [x.values, ...lines.map((line) => line.values)], holder);
  };
  let width = 0;
  new ResizeObserver(() => {
    if (holder.clientWidth === width) return;
    width = holder.clientWidth;
    draw();
  }).observe(holder);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", draw);
  const rows = () => [[x.name, ...lines.map((line) => line.name)],
    ...x.values.map((value, i) => [value, ...lines.map((line) => line.values[i])])];
  return figure(title, { drawing: () => drawing(shown), rows }, holder, legend(faultKeys(shown)));
}
