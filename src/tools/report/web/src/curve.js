// Line and scatter plots with shaded fault intervals. Each can be saved as SVG and as CSV.
import uPlot from "uplot";
import { paperColour, screenColour as colour } from "./colours.js";
import { h, svg } from "./dom.js";
import { converted, faultMarks, labelY, MARK_FONT_SIZE, markElements, NO_FAULTS } from "./fault_marks.js";
import { figure, figureNotes } from "./figure.js";
import { printedAs } from "./printing.js";
import { FAULT_KEY, framedDrawing, legend } from "./saved_drawing.js";
import { quantity, rounded, tickLabel, ticks, timeUnit } from "./units.js";

const COLOURS = ["--c1", "--c2", "--c3", "--c4", "--c5", "--c6", "--c7"];
const DOT_SIZE = 5;
const CHARACTER_WIDTH = 7.5; // of a 12 px font, at most

const colourOf = (line, i) => line.colour ?? COLOURS[i % COLOURS.length];

/** The y range: it includes zero, all values and `reach`. */
function yRange(lines, reach = 0) {
  let [low, high] = [0, reach];
  for (const { values } of lines)
    for (const value of values) if (value != null) [low, high] = [Math.min(low, value), Math.max(high, value)];
  const margin = 0.06 * (high - low);
  return margin > 0 ? [low < 0 ? low - margin : 0, high > 0 ? high + margin : 0] : [0, 1];
}

function xRange({ values, range }) {
  const [from, until] = range ?? [values[0], values[values.length - 1]];
  const margin = from === until ? Math.abs(from) / 2 || 1 : 0;
  return [from - margin, until + margin];
}

/** The `title` of an axis, and the function that converts its values. An axis of times takes the unit that suits its largest value. */
function suitableAxis(name, givenUnit, largest) {
  if (!givenUnit) return { title: name, convert: (value) => value };
  const given = quantity(`1${givenUnit}`);
  const { unit, factor } = timeUnit((largest || 1) * given);
  return { title: `${name} [${unit}]`, convert: (value) => (value == null ? null : (value * given) / factor) };
}

function inSuitableUnits({ x, y, yUnit, lines, faults = NO_FAULTS, ...rest }) {
  const [across, up] = [suitableAxis(x.name, x.unit, xRange(x)[1]), suitableAxis(y, yUnit, yRange(lines)[1])];
  return {
    ...rest,
    x: { ...x, name: across.title, values: x.values.map(across.convert), range: x.range?.map(across.convert) },
    y: up.title,
    lines: lines.map((line) => ({ ...line, name: line.name === y ? up.title : line.name, values: line.values.map(up.convert) })),
    faults: converted(faults, across.convert),
  };
}

/** The indices of a line's values, in groups that are joined by a stroke. A missing value ends a group. */
function segmentsOf({ values, spansGaps }) {
  const segments = [[]];
  values.forEach((value, i) => {
    if (value != null) segments[segments.length - 1].push(i);
    else if (!spansGaps) segments.push([]);
  });
  return segments.filter((segment) => segment.length > 0);
}

/** The indices of the values that get a dot. A value between two gaps needs one, because it has no stroke. */
const dotsOf = (line) => segmentsOf(line).filter((segment) => line.dots || (line.values.length < 40 && !line.isBare) || segment.length === 1).flat();

const labelWidth = (labels) => Math.max(...labels.map((label) => label.length), 1) * CHARACTER_WIDTH;

const faultKeys = ({ x, faults }) => (faults.spans.some(([begin, end]) => begin < xRange(x)[1] && end > xRange(x)[0]) ? [FAULT_KEY] : []);

/** The points [x, y] of a stroke that lie in the range, and those at which it crosses the ends of that. */
function cutTo([from, until], points) {
  return points.flatMap(([x, y], i) => {
    const [lastX, lastY] = points[i - 1] ?? [x, y];
    const crossings = [from, until].filter((end) => lastX < end && end < x).map((end) => [end, lastY + ((y - lastY) * (end - lastX)) / (x - lastX)]);
    return x >= from && x <= until ? [...crossings, [x, y]] : crossings;
  });
}

/** The plot for white paper. The reader may have zoomed to `range`, and hidden the lines with the numbers in `hidden`. */
function drawing(all, { range, hidden }) {
  const shown = { ...all, x: { ...all.x, range: range ?? all.x.range } };
  const { title, x, y, yReach, faults, notes = [] } = shown;
  const lines = shown.lines.map((line, i) => ({ ...line, colour: colourOf(line, i) })).filter((_, i) => !hidden.has(i));
  const [[from, until], [low, high]] = [xRange(x), yRange(lines, yReach)];
  const yTicks = ticks(low, high, 6);
  const width = 640;
  const [left, right] = [labelWidth(yTicks.map(tickLabel)) + 36, width - 20];
  const across = (value) => Number((left + ((value - from) / (until - from)) * (right - left)).toFixed(1));
  const starts = faultMarks(faults.starts, across, [left, right]);
  const [top, bottom, height] = [8, 258, 298].map((place) => place + starts.height);
  const up = (value) => Number((bottom - ((value - low) / (high - low)) * (bottom - top)).toFixed(1));

  const text = (px, py, words, more) => svg("text", { x: px, y: py, "font-size": 12, fill: "#333", ...more }, words);
  const shades = faults.spans.map(([begin, end]) => {
    const [a, b] = [across(Math.max(begin, from)), across(Math.min(end, until))];
    return b > a && svg("rect", { x: a, width: b - a, y: top, height: bottom - top, fill: "#b3261e", opacity: 0.12 });
  });

  const keys = lines.map((line) => ({ fill: paperColour(line.colour), text: line.name }));
  const curves = lines.map((line, i) => {
    const stroke = keys[i].fill;
    const pointAt = (j) => [x.values[j], line.values[j]];
    const place = ([value, level]) => [across(value), up(level)];
    const corners = (segment) => cutTo([from, until], segment.map(pointAt)).map(place);
    const dots = dotsOf(line).map(pointAt).filter(([value]) => value >= from && value <= until);
    return [
      !line.dots && segmentsOf(line).map((segment) => svg("polyline", { points: corners(segment).join(" "), fill: "none", stroke, "stroke-width": 1.6 })),
      dots.map(place).map(([cx, cy]) => svg("circle", { cx, cy, r: (line.dotSize ?? DOT_SIZE) / 2, fill: stroke })),
    ];
  });

  const plot = svg("svg", { viewBox: `0 0 ${width} ${height}` }, shades,
    ticks(from, until, 6).map((value) => text(across(value), bottom + 18, tickLabel(value), { "text-anchor": "middle" })),
    yTicks.map((value) => [
      svg("line", { x1: left, x2: right, y1: up(value), y2: up(value), stroke: "#ddd" }),
      text(left - 6, up(value) + 4, tickLabel(value), { "text-anchor": "end" })]),
    markElements(starts.marks, top, bottom),
    curves,
    text((left + right) / 2, bottom + 34, x.name, { "text-anchor": "middle" }),
    text(0, 0, y, { "text-anchor": "middle", transform: `translate(16 ${(top + bottom) / 2}) rotate(-90)` }));
  const hiddenNote = hidden.size > 0 && `Not drawn: ${shown.lines.filter((_, i) => hidden.has(i)).map(({ name }) => name).join(", ")}.`;
  return framedDrawing(title, plot, [...keys.filter((key) => shown.lines.length > 1 || key.text !== y), ...faultKeys(shown)], [...notes, hiddenNote]);
}

function paintShades(plot, spans) {
  plot.ctx.fillStyle = colour("--shade");
  for (const [from, until] of spans) {
    const left = Math.max(plot.valToPos(from, "x", true), plot.bbox.left);
    const right = Math.min(plot.valToPos(until, "x", true), plot.bbox.left + plot.bbox.width);
    if (right > left) plot.ctx.fillRect(left, plot.bbox.top, right - left, plot.bbox.height);
  }
}

/** `room` is the height above the plot. The canvas counts in the pixels of the device, and the marks in those of CSS. */
function paintStarts(plot, starts, room) {
  const { ctx } = plot;
  const { left, top, width, height } = Object.fromEntries(Object.entries(plot.bbox).map(([key, value]) => [key, value / uPlot.pxRatio]));
  const { marks } = faultMarks(starts, (time) => left + plot.valToPos(time, "x"), [Math.floor(left), Math.ceil(left + width)], room);

  ctx.save();
  ctx.scale(uPlot.pxRatio, uPlot.pxRatio);
  Object.assign(ctx, { fillStyle: colour("--bad"), font: `${MARK_FONT_SIZE}px system-ui, sans-serif`, textAlign: "left", textBaseline: "alphabetic" });
  for (const mark of marks) {
    ctx.fillRect(mark.x, top - mark.rise, 1, height + mark.rise);
    ctx.fillText(mark.label, mark.labelX, labelY(mark, top));
  }
  ctx.restore();
}

/** The height of the labels of the faults. It is needed before the plot is laid out, so this assumes wide margins. */
function roomForStarts({ x, faults }, width) {
  const [[from, until], left, right] = [xRange(x), 90, width - 30];
  return faultMarks(faults.starts, (time) => left + ((time - from) / (until - from)) * (right - left), [left, right]).height;
}

const legendValue = (_, value) => (value == null ? "" : rounded(value, 6));

/** The plot keeps the reader's choices in `chosen`, as drawing() takes them. */
function plotOptions({ x, y, yReach, lines, faults, height = 240 }, width, chosen) {
  const room = roomForStarts({ x, faults }, width);
  const axis = { stroke: colour("--quiet"), grid: { stroke: colour("--line"), width: 1 }, ticks: { stroke: colour("--line") }, labelSize: 20 };
  const whole = (from, until) => from <= x.values[0] && until >= x.values[x.values.length - 1];
  return {
    width,
    height: height + room,
    padding: [room ? room + 8 : null, null, null, null],
    scales: {
      x: { time: false, range: (_, from, until) => (chosen.range = whole(from, until) ? null : [from, until]) ?? xRange(x) },
      y: { range: (plot) => yRange(lines.filter((_, i) => plot.series[i + 1].show), yReach) },
    },
    axes: [
      { ...axis, label: x.name, values: (_, marks) => marks.map((mark) => (x.isCount && mark % 1 ? "" : tickLabel(mark))), size: 34 },
      { ...axis, label: y, values: (_, marks) => marks.map(tickLabel), size: (_, labels) => labelWidth(labels ?? []) + 20 },
    ],
    series: [{ label: x.name, value: legendValue }, ...lines.map((line, i) => ({
      label: line.name,
      show: !chosen.hidden.has(i),
      stroke: colour(colourOf(line, i)),
      width: line.dots ? 0 : 1.6,
      value: legendValue,
      spanGaps: Boolean(line.spansGaps),
      points: line.dots ? { show: true, size: line.dotSize ?? DOT_SIZE, fill: colour(colourOf(line, i)) } : { show: true, filter: dotsOf(line) },
    }))],
    hooks: {
      drawClear: [(plot) => paintShades(plot, faults.spans)],
      drawAxes: [(plot) => paintStarts(plot, faults.starts, room)],
      setSeries: [(plot) => (chosen.hidden = new Set([...lines.keys()].filter((i) => !plot.series[i + 1].show)))],
    },
  };
}

/**
 * A figure.
 * - `x` is { name, values, unit?, range?, isCount? }: the values ascend. The range is read when the plot is drawn, after the page is complete.
 * - `y` is the title of the y axis, which extends at least to `yReach`.
 * - `x.unit` and `yUnit` are given for times. The CSV file has these units, whereas the plot chooses suitable ones.
 * - `lines` are { name, values, dots?, dotSize?, isBare?, spansGaps?, colour? }: a value or null for each x.
 *   A short line has dots unless it `isBare`. A colour is a variable of style.css.
 * - `faults` are those of fault_intervals.js, in the unit of the x axis.
 * - `notes` are sentences that say what the plot lacks.
 */
export function curve(shown) {
  const { title, x, y, yUnit, lines, notes = [] } = shown;
  const holder = h("div", { role: "img", "aria-label": `${title}: ${y} against ${x.name}. The CSV file has the values.` });
  const key = h("div", {});

  let plot;
  const chosen = { range: null, hidden: new Set() };
  const draw = () => {
    const { range } = chosen;
    plot?.destroy();
    const drawn = inSuitableUnits(shown);
    plot = new uPlot(plotOptions(drawn, Math.max(holder.clientWidth, 280), chosen), [drawn.x.values, ...drawn.lines.map((line) => line.values)], holder);
    if (range) plot.setScale("x", { min: range[0], max: range[1] });
    key.replaceChildren(legend(faultKeys(drawn)) || "");
  };

  let width = 0;
  new ResizeObserver(() => {
    if (holder.clientWidth === width || holder.clientWidth === 0) return;
    width = holder.clientWidth;
    draw();
  }).observe(holder);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", draw);

  const column = (name, unit) => (unit ? `${name} [${unit}]` : name);
  const rows = () => [[column(x.name, x.unit), ...lines.map((line) => column(line.name, line.name === y && yUnit))],
    ...x.values.map((value, i) => [value, ...lines.map((line) => line.values[i])])];
  const onPaper = () => drawing(inSuitableUnits(shown), chosen);
  return printedAs(figure(title, { drawing: () => onPaper().outerHTML, rows }, holder, key, figureNotes(notes)), onPaper);
}
