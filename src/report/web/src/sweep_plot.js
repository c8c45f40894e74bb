// Draws means with confidence bars as SVG, for the page and for a paper. The points of a line can be in any order
// along the x axis, because throughput falls again beyond saturation.
import { svg } from "./dom.js";
import { tickLabel, ticks } from "./units.js";

const WIDTH = 640;
const TOP = 14;
const BOTTOM = 314;
const CHARACTER_WIDTH = 7; // of the 12 px font, at most
const CAP = 3; // half the width of the ends of a confidence bar
const TITLED_POINTS_MAX = 300; // of a line; more get one path and no tooltips

/** Paths around the origin. With the colours they give 28 different lines, which also differ in grey. */
const MARKERS = [
  "m-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0z", "m-3.2-3.2h6.4v6.4h-6.4z", "m0-4.4l4.2 7.4h-8.4z", "m0-4.6l4.6 4.6-4.6 4.6-4.6-4.6z"];
const RING = "m-8 0a8 8 0 1 0 16 0a8 8 0 1 0-16 0z";

export const PAGE_COLOURS = {
  paper: "var(--paper)", ink: "var(--ink)", grid: "var(--line)", lines: [1, 2, 3, 4, 5, 6, 7].map((i) => `var(--c${i})`) };
export const PRINT_COLOURS = {
  paper: "#fff", ink: "#000", grid: "#ddd", lines: ["#0072b2", "#c25400", "#008a65", "#b35c90", "#a87400", "#2a93cc", "#555"] };
export const STYLES_MAX = MARKERS.length * PAGE_COLOURS.lines.length;

/** The range of an axis: all means and bars with a margin. A linear axis of a metric includes zero. */
function rangeOf(axis, estimates) {
  let [low, high] = axis.log || axis.labels ? [Infinity, -Infinity] : [0, 0];
  for (const { mean, half } of estimates) {
    // On a logarithmic axis a bar that nearly reaches zero would take all the room, so it leaves the plot.
    low = Math.min(low, axis.log ? Math.max(mean - half, mean / 4) : mean - half);
    high = Math.max(high, mean + half);
  }
  if (low > high) return [1, 10];
  if (axis.log) {
    const factor = low === high ? 2 : (high / low) ** 0.05;
    return [low / factor, high * factor];
  }
  const margin = low === high ? Math.abs(low) / 2 || 1 : 0.05 * (high - low);
  return [low === 0 && !axis.labels ? 0 : low - margin, high + margin];
}

function logarithmicTicks(low, high) {
  const [first, last] = [Math.floor(Math.log10(low)), Math.ceil(Math.log10(high))];
  const decades = Math.log10(high / low);
  const marks = [];
  for (let power = first; power <= last; power += Math.ceil(decades / 10))
    for (const factor of decades > 3 ? [1] : [1, 2, 5]) marks.push(factor * 10 ** power);
  const inside = marks.filter((mark) => mark >= low && mark <= high);
  return inside.length >= 3 ? inside : ticks(low, high, 5);
}

/** Maps the values of an axis to the coordinates from `start` to `end`, and back. */
function scaleOf(axis, [low, high], start, end) {
  const [forth, back] = axis.log ? [Math.log, Math.exp] : [Number, Number];
  const [from, span] = [forth(low), forth(high) - forth(low)];
  const contains = (value) => value >= low && value <= high;
  return {
    contains,
    /** A value outside the range is put on its edge. */
    at: (value) => Number((start + ((forth(Math.min(Math.max(value, low), high)) - from) / span) * (end - start)).toFixed(1)),
    valueAt: (place) => back(from + ((place - start) / (end - start)) * span),
    marks: axis.labels ? [...axis.labels].filter(([value]) => contains(value)).sort(([a], [b]) => a - b)
      : (axis.log ? logarithmicTicks(low, high) : ticks(low, high, 8)).map((value) => [value, tickLabel(value)]),
  };
}

/** The marks of the x axis whose labels do not overlap. */
function spacedMarks(across) {
  let free = -Infinity;
  return across.marks.filter(([value, label]) => {
    const half = (label.length * CHARACTER_WIDTH) / 2 + 4;
    if (across.at(value) - half < free) return false;
    free = across.at(value) + half;
    return true;
  });
}

/** The confidence bars of a point. An end that lies outside the plot has no cap. */
function barsOf({ x, y }, across, up) {
  const [px, py] = [across.at(x.mean), up.at(y.mean)];
  const ends = ({ mean, half }) => (half > 0 ? [mean - half, mean + half] : []);
  const [xs, ys] = [ends(x), ends(y)];
  return [
    ys.length ? `M${px} ${up.at(ys[0])}V${up.at(ys[1])}` : "",
    xs.length ? `M${across.at(xs[0])} ${py}H${across.at(xs[1])}` : "",
    ...ys.filter(up.contains).map((end) => `M${px} ${up.at(end)}m${-CAP} 0h${2 * CAP}`),
    ...xs.filter(across.contains).map((end) => `M${across.at(end)} ${py}m0 ${-CAP}v${2 * CAP}`),
  ].join("");
}

const styleOf = (line, colours) => [colours.lines[line.style % colours.lines.length], MARKERS[line.style % MARKERS.length]];

function lineOf(line, across, up, colours) {
  const [stroke, marker] = styleOf(line, colours);
  const place = ({ x, y }) => `${across.at(x.mean)} ${up.at(y.mean)}`;
  const shapes = (points, shape) => points.map((point) => `M${place(point)}${shape}`).join("");
  const saturated = line.points.filter((point) => point.saturated);
  return svg("g", { class: "line" },
    svg("polyline", { points: line.points.map(place).join(" "), fill: "none", stroke, "stroke-width": 1.5 }),
    svg("path", { class: "bars", d: line.points.map((point) => barsOf(point, across, up)).join(""), fill: "none", stroke }),
    saturated.length > 0 && svg("path", { class: "saturated", d: shapes(saturated, RING), fill: "none", stroke: colours.ink }),
    line.points.length > TITLED_POINTS_MAX ? svg("path", { d: shapes(line.points, marker), fill: stroke })
      : line.points.map((point) =>
        svg("path", { class: "point", d: shapes([point], marker), fill: stroke }, svg("title", {}, point.describe()))));
}

/** The entries flow in rows from `top`. Returns the elements and the y of the last row. */
function legendOf(lines, left, top, colours, text) {
  const entries = lines.length === 1 && !lines[0].name ? [] : lines.map((line) => {
    const [stroke, marker] = styleOf(line, colours);
    return [line.name, (at) => svg("path", { d: `M${at}m-10 0h20M${at}${marker}`, stroke, fill: stroke })];
  });
  if (lines.some((line) => line.points.some((point) => point.saturated)))
    entries.push(["saturated", (at) => svg("path", { d: `M${at}${RING}`, stroke: colours.ink, fill: "none" })]);
  let [x, y] = [left, entries.length ? top : top - 20];
  const elements = entries.map(([name, symbol]) => {
    const width = 40 + name.length * CHARACTER_WIDTH;
    if (x > left && x + width > WIDTH) [x, y] = [left, y + 20];
    const room = WIDTH - x - 30;
    const entry = [symbol(`${x + 10} ${y - 4}`),
      text(x + 26, y, name, 0.8 * (width - 40) > room && { textLength: room, lengthAdjust: "spacingAndGlyphs" })];
    x += width;
    return entry;
  });
  return [elements, y];
}

/**
 * Returns the SVG element, and `valueAt`, which gives the x value at a fraction of the element's width.
 * - `x` and `y` are axes { title, log, labels? }. `labels` maps the values of a parameter to their texts. `x.range`
 *   is [low, high] for a zoomed plot.
 * - `lines` are { name, style, points }, with `style` below STYLES_MAX. A point is { x, y, saturated, describe() }, and
 *   its `x` and `y` are { mean, half }. Means on a logarithmic axis must be positive.
 */
export function sweepPlot({ x, y, lines }, colours) {
  const points = lines.flatMap((line) => line.points);
  const up = scaleOf(y, rangeOf(y, points.map((point) => point.y)), BOTTOM, TOP);
  const left = Math.max(1, ...up.marks.map(([, label]) => label.length)) * CHARACTER_WIDTH + 38;
  const right = WIDTH - 24;
  const across = scaleOf(x, x.range ?? rangeOf(x, points.map((point) => point.x)), left, right);
  const text = (px, py, words, more) => svg("text", { x: px, y: py, ...more }, words);
  const [legend, lastRow] = legendOf(lines, left, BOTTOM + 62, colours, text);
  const height = lastRow + 10;
  const axisTitle = { "text-anchor": "middle", "font-size": 13 };
  const element = svg("svg", {
    xmlns: "http://www.w3.org/2000/svg", width: WIDTH, height, viewBox: `0 0 ${WIDTH} ${height}`,
    "font-family": "Helvetica, Arial, sans-serif", "font-size": 12, fill: colours.ink,
  },
  svg("rect", { width: WIDTH, height, fill: colours.paper }),
  svg("g", { class: "x-axis", "text-anchor": "middle" }, spacedMarks(across).map(([value, label]) => [
    svg("line", { x1: across.at(value), x2: across.at(value), y1: TOP, y2: BOTTOM + 4, stroke: colours.grid }),
    text(across.at(value), BOTTOM + 18, label)])),
  svg("g", { class: "y-axis", "text-anchor": "end" }, up.marks.map(([value, label]) => [
    svg("line", { x1: left - 4, x2: right, y1: up.at(value), y2: up.at(value), stroke: colours.grid }),
    text(left - 7, up.at(value) + 4, label)])),
  svg("rect", { class: "frame", x: left, y: TOP, width: right - left, height: BOTTOM - TOP, fill: "none", stroke: colours.ink }),
  lines.map((line) => lineOf(line, across, up, colours)),
  text((left + right) / 2, BOTTOM + 38, x.title, axisTitle),
  text(0, 0, y.title, { ...axisTitle, transform: `translate(16 ${(TOP + BOTTOM) / 2}) rotate(-90)` }),
  legend);
  return { element, valueAt: (fraction) => across.valueAt(fraction * WIDTH) };
}
