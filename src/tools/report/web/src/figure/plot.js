// Draws means with confidence bars as SVG, for the page and for a paper. The points of a line can be in any order
// along the x axis, because throughput falls again beyond saturation.
import { grouped } from "./axes.js";
import { hasMark } from "./estimates.js";
import { cellsOf, colourBarOf } from "./heat_map.js";
import { stackedBars } from "./latency_parts.js";
import { node } from "./markup.js";
import { scaleOf, tenths } from "./scale.js";
import { ROW, largest, legendRows, text, textRows, widthOf, wrapped } from "./text.js";

// A unit is 2/3 pt, so the text has 8 pt. One panel is 240 pt wide, as a paper's column, and a row of panels 504 pt.
const POINTS_PER_UNIT = 2 / 3;
const [COLUMN_WIDTH, PAGE_WIDTH] = [360, 756];
const MARGIN = 14; // right of a frame
const CAP = 3; // half the width of the ends of a confidence bar
const TITLED_POINTS_MAX = 300; // of a line; more get no tooltips

/** Paths around the origin. Markers and dashes tell lines apart in greyscale. */
const MARKERS = [
  "m-3.3 0a3.3 3.3 0 1 0 6.6 0a3.3 3.3 0 1 0-6.6 0z", "m-2.9-2.9h5.8v5.8h-5.8z", "m0-4.2l3.9 6.8h-7.8z", "m0-4.2l4.2 4.2-4.2 4.2-4.2-4.2z",
  "m0 4.2l3.9-6.8h-7.8z", "m-1.4-4h2.8v2.6h2.6v2.8h-2.6v2.6h-2.8v-2.6h-2.6v-2.8h2.6z", "m4.2 0l-6.8 3.9v-7.8z", "m-4.2 0l6.8 3.9v-7.8z"];
const DASHES = ["none", "6 2.5", "1.5 2", "7 2 1.5 2", "3.5 3.5", "11 2.5", "6 2 1.5 2 1.5 2", "1.5 4.5", "11 2 4 2"];
/** Signs at the marker of a point: its property, the legend's text, the path, and for a sign beside the marker the move to its place. */
const SIGNS = [
  ["saturated", "saturated", "m-7 0a7 7 0 1 0 14 0a7 7 0 1 0-14 0z"],
  ["failed", "failed runs", "m-7-7l14 14m0-14l-14 14"],
  ["missing", "missing values", "m-3.5 3.5v-7l3.5 5l3.5-5v7", "m10-9"],
  ["not_counted", "work not counted", "m-3 3.5v-7l6 7v-7", "m-10-9"]];
const HOLLOW = ["incomplete", "hollow: incomplete", MARKERS[0]];
/** The letters that stand in the place of a point without a value, and their texts in the legend. */
const GAP_SIGNS = [["F", "no value, failed runs"], ["T", "no value, too few units"]];
function gapSigns(gap) {
  const signs = GAP_SIGNS.filter(([letter]) => hasMark(gap, letter));
  return signs.length > 0 ? signs : [["M", "no value"]];
}
const TARGET_PEN = { fill: "none", "stroke-width": 1, "stroke-dasharray": "9 3" };
/** A reference stays visible on top of a result that equals it, so its signs are large and open. */
const REFERENCE_DASHES = ["4 4", "8 5", "1.6 3.5", "8 3 1.6 3"];
const REFERENCE_MARKERS = ["m0-6.5l6.5 6.5-6.5 6.5-6.5-6.5z", "m-5-5h10v10h-10z", "m0-8l7 12h-14z", "m0 8l7-12h-14z"];

/** Lines take the first seven colours of the `palette`, which are safe for colour-blind readers. */
const withLines = (colours) => ({ ...colours, lines: colours.palette.slice(0, 7) });
export const PAGE_COLOURS = withLines({
  paper: "var(--paper)", ink: "var(--ink)", grid: "var(--line)", palette: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13].map((i) => `var(--c${i})`) });
export const PRINT_COLOURS = withLines({
  paper: "#fff", ink: "#000", grid: "#e2e2e2",
  palette: ["#0072b2", "#c25400", "#008a65", "#b35c90", "#a87400", "#6a3d9a", "#555", "#00a3b8", "#7a9a01", "#1b2f7a", "#d11fc4", "#5e3a1a",
    "#c1123f"] });

/** The marks of the x axis whose labels do not overlap, as [value, rows]. */
function spacedMarks(axis, across) {
  const marks = across.marks.map(([value, label]) => [value, axis.numeric ? [label] : wrapped(label, across.step - 4)]);
  const half = ([, rows]) => largest(rows.map(widthOf)) / 2 + (axis.numeric ? 2 : -3);
  const fit = (some) => some.every((mark, i) => i === 0 || across.at(mark[0]) - half(mark) >= across.at(some[i - 1][0]) + half(some[i - 1]));

  if (!axis.numeric && !fit(marks)) {
    // Names that are a little too wide alternate between two levels. Only wider ones are turned.
    if (marks.every((mark) => half(mark) <= across.step / 2 + MARGIN)) {
      const levels = [0, 1].map((level) => marks.filter((_, i) => i % 2 === level));
      const above = levels[0].map(([, rows]) => rows).reduce((a, b) => (b.length > a.length ? b : a)).map(() => "");
      if (levels.every(fit)) return { marks: marks.map(([value, rows], i) => [value, i % 2 ? above.concat(rows) : rows]), upright: false };
    }
    return { marks: across.marks.map(([value, label]) => [value, wrapped(label, 140)]), upright: true };
  }

  let stride = 1;
  const thinned = () => marks.filter((_, i) => i % stride === 0);
  while (!fit(thinned())) stride++;

  // A parameter's last value shows the end of its range, so it displaces the labels that it would overlap.
  const kept = thinned();
  const last = marks[marks.length - 1];
  if (axis.isParameter && last && !kept.includes(last)) {
    while (kept.length > 0 && !fit([kept[kept.length - 1], last])) kept.pop();
    kept.push(last);
  }
  return { marks: kept, upright: false };
}

/** The confidence bars of a point at `px`, `py`. An end that lies outside the plot has no cap, and on the y axis an arrowhead. */
function barsOf({ x, y }, [px, py], across, up) {
  const ends = ({ low, high }) => (low < high ? [low, high] : []);
  const [xs, ys] = [ends(x), ends(y)];
  return [
    ys.length ? `M${px} ${up.at(ys[0])}V${up.at(ys[1])}` : "",
    xs.length ? `M${across.at(xs[0])} ${py}H${across.at(xs[1])}` : "",
    ...ys.filter(up.contains).map((end) => `M${px} ${up.at(end)}m${-CAP} 0h${2 * CAP}`),
    ...ys.filter((end) => !up.contains(end)).map((end) => {
      const length = end < y.mean ? 2 * CAP : -2 * CAP;
      return `M${px} ${up.at(end)}m${-CAP} ${-length}l${CAP} ${length}l${CAP} ${-length}`;
    }),
    ...xs.filter(across.contains).map((end) => `M${across.at(end)} ${py}m0 ${-CAP}v${2 * CAP}`),
  ].join("");
}

function styleOf({ style, dash }, colours, numeric) {
  const stroke = colours.lines[style % colours.lines.length];
  return {
    stroke,
    // Categories are not joined, so the marker has to show what the dash would.
    marker: MARKERS[(numeric ? style : dash) % MARKERS.length],
    pen: { fill: "none", stroke, "stroke-width": 1.4, "stroke-dasharray": DASHES[dash % DASHES.length] },
  };
}

/** The corners of a line. A point above or below the frame is replaced by the places where its segments cross the frame. */
function cornersOf(points, across, up) {
  return points.flatMap(({ x, y }, i) => {
    const [px, py, beyond] = [across.at(x.mean), up.at(y.mean), up.unclipped(y.mean)];
    const crossing = (other) => px + ((across.at(other.x.mean) - px) * (py - beyond)) / (up.unclipped(other.y.mean) - beyond);
    const xs = up.contains(y.mean) ? [px] : [points[i - 1], points[i + 1]].filter((other) => other && up.at(other.y.mean) !== py).map(crossing);
    return xs.map((corner) => `${tenths(corner)} ${py}`);
  });
}

/** A curve without markers, over the band of its intervals. It is interrupted where it has no values. */
function curveOf(line, across, up, colours) {
  const { stroke, pen } = styleOf(line, colours, true);
  const pieces = [];
  for (const point of line.points) {
    if (point.afterGap || !pieces.length) pieces.push([]);
    pieces[pieces.length - 1].push(point);
  }
  const path = (points, end) => points.map(({ x, y }) => `${across.at(x.mean)} ${up.at(y[end])}`).join(" ");
  return node("g", { class: "line" }, pieces.map((points) => [
    points.some(({ y }) => y.low < y.high) &&
      node("polygon", { class: "band", points: `${path(points, "low")} ${path(points.slice().reverse(), "high")}`,
        fill: stroke, "fill-opacity": 0.2 }),
    node("polyline", { points: path(points, "mean"), ...pen }),
  ]));
}

/** The targets of both axes, and the faults: a line at the start of each, and a shade while it lasts. */
function guidesOf({ x, y, faults }, { left, right, top, bottom }, across, up, colours) {
  const target = (d) => node("path", { class: "target", d, stroke: colours.ink, ...TARGET_PEN });
  const shown = faults.filter(({ from, until }) => until >= across.ends[0] && from <= across.ends[1]);
  const starts = grouped(shown, ({ from }) => across.at(from)).sort((a, b) => a[0].from - b[0].from);
  return [
    shown.filter(({ from, until }) => until > from).map(({ from, until }) =>
      node("rect", { x: across.at(from), y: top, width: tenths(across.at(until) - across.at(from)), height: bottom - top,
        fill: colours.ink, "fill-opacity": 0.07 })),
    starts.map((together, i) => {
      const [at, words] = [across.at(together[0].from), grouped(together, ({ name }) => name).map(([{ name }]) => name).join(", ")];
      const fits = at + 4 + widthOf(words) <= right;
      return node("g", { class: "fault" }, node("path", { d: `M${at} ${top}V${bottom}`, stroke: colours.ink, "stroke-width": 0.9 }),
        text(at + (fits ? 4 : -4), top + 13 + (i % 3) * ROW, words, { "text-anchor": fits ? "start" : "end" }));
    }),
    x.target !== undefined && across.contains(x.target) && target(`M${across.at(x.target)} ${top}V${bottom}`),
    y.target !== undefined && up.contains(y.target) && target(`M${left} ${up.at(y.target)}H${right}`),
  ];
}

/** The points of a line in groups, between which it has a point without a value. */
function piecesOf({ points, gaps }) {
  if (!gaps.length) return [points];
  return grouped(points, ({ x }) => gaps.filter((gap) => gap.x.mean < x.mean).length);
}

/** A letter for each point without a value: in its cell, or above the x axis in the colour of its line. Those at one place are stacked. */
function gapsOf({ lines }, { across, up, bottom, shiftOf }, colours) {
  const all = lines.flatMap((line, i) => line.gaps.map((gap) => ({ ...gap, line, at: across.at(gap.x.mean) + shiftOf(i) })));
  return grouped(all, ({ at, y }) => (y ? `${at} ${y.mean}` : at)).flatMap((together) => together.map((gap, level) =>
    text(gap.at, gap.y ? up.at(gap.y.mean) + 4 : bottom - 4 - 11 * level, gapSigns(gap).map(([letter]) => letter).join(""),
      { class: "gap", "text-anchor": "middle", "font-weight": "bold", fill: gap.y ? colours.ink : styleOf(gap.line, colours).stroke })));
}

/** `numeric` joins the points. */
function lineOf(line, { across, up, numeric, shift }, colours) {
  const { stroke, marker, pen } = styleOf(line, colours, numeric);
  const coordinates = ({ x, y }) => [tenths(across.at(x.mean) + shift), up.at(y.mean)];
  const place = (point) => coordinates(point).join(" ");
  const points = line.points.filter(({ y }) => up.contains(y.mean));
  const lone = numeric && points.length === 1 && !points[0].incomplete; // it must stand out among the markers of other lines
  return node("g", { class: "line" },
    numeric && piecesOf(line).map((piece) => node("polyline", { points: cornersOf(piece, across, up).join(" "), ...pen })),
    node("path", { class: "bars", d: points.map((point) => barsOf(point, coordinates(point), across, up)).join(""), fill: "none", stroke }),
    SIGNS.map(([property, , shape, beside = ""]) => {
      const d = points.filter((point) => point[property]).map((point) => `M${place(point)}${beside}${shape}`).join("");
      return d && node("path", { class: property, d, fill: "none", stroke: colours.ink, "stroke-width": 0.7 });
    }),
    points.map((point) =>
      node("path", { class: "point", d: `M${place(point)}${marker}`, stroke, ...(lone && { "stroke-width": 4 }), fill: point.incomplete ? colours.paper : stroke },
        points.length <= TITLED_POINTS_MAX && node("title", {}, point.describe()))));
}

/** A formula is a dashed line if the panel joins its points. Anything else gets markers. */
function referenceStyleOf({ isFormula, rank, style, points }, joins, colours) {
  const pen = { fill: "none", stroke: style === undefined ? colours.ink : colours.lines[style % colours.lines.length], "stroke-width": 1 };
  if (isFormula && joins && points.length > 1)
    return { pen: { ...pen, "stroke-width": 1.6, "stroke-dasharray": REFERENCE_DASHES[rank % REFERENCE_DASHES.length] } };
  return { pen, marker: REFERENCE_MARKERS[rank % REFERENCE_MARKERS.length] };
}

/** The line has a gap where the formula is undefined or outside the frame. A point without neighbours gets a short stroke. */
function formulaPath({ curve }, across, up) {
  const places = curve.map((point) =>
    point && across.contains(point.x.mean) && up.contains(point.y.mean) && `${across.at(point.x.mean)} ${up.at(point.y.mean)}`);
  return places.map((place, i) => (!place ? "" : places[i - 1] ? `L${place}` : `M${place}${places[i + 1] ? "" : "m-2 0h4"}`)).join("");
}

function referenceOf(reference, across, up, joins, colours) {
  const { pen, marker } = referenceStyleOf(reference, joins, colours);
  const places = reference.points.map(({ x, y }) => `${across.at(x.mean)} ${up.at(y.mean)}`);
  const d = marker ? places.map((place) => `M${place}${marker}`).join("") : formulaPath(reference, across, up);
  return node("path", { class: "reference", d, ...pen }, node("title", {}, reference.name));
}

function legendOf({ kind, isCurves, chosen, drawn, panels, x, xs, ys }, top, width, colours) {
  const numeric = x.numeric && kind !== "scatter";
  const sign = (shape) => (at) => node("path", { d: `M${at}${shape}`, stroke: colours.ink, "stroke-width": 0.7, fill: "none" });
  const references = panels.flatMap((panel) => panel.references)
    .map((reference) => ({ name: reference.name, ...referenceStyleOf({ ...reference, style: undefined }, numeric, colours) }));

  const entries = [
    ...chosen.filter((line) => (line.name || references.length > 0) && kind !== "heat map").map((line) => {
      const { stroke, marker, pen } = styleOf(line, colours, numeric);
      return [line.name || "simulated", numeric ? 34 : 14, (at) =>
        [numeric && node("path", { d: `M${at}m-17 0h34`, ...pen }), !isCurves && node("path", { d: `M${at}${marker}`, stroke, fill: stroke })]];
    }),
    ...grouped(references, JSON.stringify).map(([{ name, pen, marker }]) =>
      [name, marker ? 14 : 34, (at) => node("path", { d: `M${at}${marker ?? "m-17 0h34"}`, ...pen })]),
    ...([...xs, ...ys].some(({ target }) => target !== undefined)
      ? [["target", 34, (at) => node("path", { d: `M${at}m-17 0h34`, stroke: colours.ink, ...TARGET_PEN })]] : []),
    ...[...SIGNS, HOLLOW]
      .filter(([property]) => drawn.some((point) => point[property])).map(([, name, shape]) => [name, 14, sign(shape)]),
    ...grouped(panels.flatMap((panel) => panel.lines).flatMap((line) => line.gaps).flatMap(gapSigns), String).map(([[letter, name]]) =>
      [name, 14, (at) => node("text", { transform: `translate(${at})`, y: 4, "text-anchor": "middle", "font-weight": "bold" }, letter)]),
  ];
  return legendRows(entries, top, width);
}

/** All panels have the same frame, and those of one parameter or metric the same axis. */
function layoutOf({ xs, ys, panels }, width, height) {
  const top = 8 + ROW * largest(panels.map(({ title }) => wrapped(title ?? "", width - 70).length));
  const bottom = top + height;
  const pointsOf = (axis) => panels.filter(({ x, y }) => x === axis || y === axis)
    .flatMap((panel) => panel.lines.concat(panel.references)).flatMap((line) => line.points.concat(line.gaps ?? []));

  const verticals = ys.map((y) => {
    const ofCurves = panels.filter((panel) => panel.y === y).flatMap((panel) => panel.references).flatMap(({ extent }) => extent);
    const up = scaleOf(y, pointsOf(y).map((point) => point.y).filter((value) => value && (!y.log || value.mean > 0)).concat(ofCurves), bottom, top);
    const title = wrapped(y.title, height + 16);
    return { up, title, margin: ROW * title.length + largest(up.marks.map(([, label]) => widthOf(label))) + 14 };
  });

  const [left, right] = [Math.ceil(largest(verticals.map(({ margin }) => margin))), width - MARGIN];
  const horizontals = xs.map((x) => {
    const across = scaleOf(x, pointsOf(x).map((point) => point.x), left, right);
    const { marks, upright } = spacedMarks(x, across);
    const below = bottom + 18 + Math.ceil(largest(marks.map(([, rows]) => (upright ? largest(rows.map(widthOf)) + 4 : ROW * rows.length))));
    return { across, marks, upright, below, title: wrapped(x.title, right - left + 24) };
  });
  return { width, top, bottom, left, right, verticals, horizontals,
    height: largest(horizontals.map(({ below, title }) => below + ROW * title.length - 6)) };
}

function panelOf(view, panel, layout, colours) {
  const { top, bottom, left, right } = layout;
  const { numeric } = panel.x;
  const horizontal = layout.horizontals[view.xs.indexOf(panel.x)];
  const { across } = horizontal;
  const { up, title, margin } = layout.verticals[view.ys.indexOf(panel.y)];

  const rule = (x1, y1, x2, y2) => node("line", { x1, y1, x2, y2, stroke: colours.grid });
  const turned = (x, y, content) => node("g", { transform: `translate(${tenths(x)} ${tenths(y)}) rotate(-90)` }, content);
  const gap = numeric ? 0 : Math.min(12, (0.8 * across.step) / panel.lines.length);
  const shiftOf = (i) => (view.colour ? 0 : gap * (i - (panel.lines.length - 1) / 2));
  const signsOf = (point) => [...SIGNS, HOLLOW].filter(([property]) => point[property]).map(([, , shape]) => shape);
  const drawnLine = (line, i) => (view.colour ? cellsOf(view, line.points, across, up, signsOf)
    : view.isCurves ? curveOf(line, across, up, colours)
    : lineOf(line, { across, up, numeric: numeric && view.kind !== "scatter", shift: shiftOf(i) }, colours));

  return [
    textRows((left + right) / 2, ROW + 1, wrapped(panel.title ?? "", layout.width - 70)),
    node("g", { class: "x-axis" }, horizontal.marks.map(([value, rows]) => {
      const [at, border] = [across.at(value), across.at(numeric ? value : value + 0.5)];
      return [rule(border, top, border, bottom + 4), !horizontal.upright ? textRows(at, bottom + 16, rows)
        : turned(at + 11 - (ROW * rows.length) / 2, bottom + 6, rows.map((row, i) => text(0, i * ROW, row, { "text-anchor": "end" })))];
    })),
    node("g", { class: "y-axis", "text-anchor": "end" }, up.marks.map(([value, label]) =>
      [rule(left - 4, up.at(value), right, up.at(value)), text(left - 6, up.at(value) + 4, label)])),
    node("rect", { class: "frame", x: left, y: top, width: right - left, height: bottom - top, fill: "none", stroke: colours.ink, "stroke-width": 0.7 }),
    guidesOf(panel, layout, across, up, colours),
    panel.lines.map(drawnLine),
    gapsOf(panel, { across, up, bottom, shiftOf }, colours),
    panel.references.map((reference) => referenceOf(reference, across, up, numeric && view.kind !== "scatter", colours)),
    textRows((left + right) / 2, horizontal.below, horizontal.title),
    turned(left - margin + 14, (top + bottom) / 2, textRows(0, 0, title)),
  ];
}

/** The rows of a figure's title, and the height that they take. */
function headingOf({ title }, width) {
  const rows = wrapped(title ?? "", 0.85 * width);
  return { rows, height: rows.length ? ROW * rows.length + 6 : 0 };
}

/** The whole drawing, with its heading above the `content`. */
function sheetOf(view, width, height, colours, content) {
  const { rows } = headingOf(view, width);
  return node("svg", {
    xmlns: "http://www.w3.org/2000/svg", width: `${tenths(width * POINTS_PER_UNIT)}pt`, height: `${tenths(height * POINTS_PER_UNIT)}pt`,
    viewBox: `0 0 ${width} ${height}`, "font-family": "Helvetica, Arial, sans-serif", "font-size": 12, fill: colours.ink,
  },
  node("desc", {}, view.caption),
  node("rect", { width, height, fill: colours.paper }),
  rows.length > 0 && node("g", { "font-weight": "bold" }, textRows(width / 2, ROW, rows)),
  content);
}

/**
 * Draws a view of view.js, or one with the `bars` of latency_parts.js, and its `notes` below it. `size` can replace the `width` of the figure and the `height`
 * of a frame. Returns the `tree`, its `width`, and for a single panel `valueAt`, which gives the x value at a fraction of that width.
 */
export function plot(view, colours, size = {}) {
  const { panels, columns } = view;
  const width = size.width ?? (columns === 1 ? COLUMN_WIDTH : PAGE_WIDTH);
  const top = headingOf(view, width).height;
  if (view.bars) {
    const { elements, height } = stackedBars(view, width, colours);
    return { tree: sheetOf(view, width, top + height, colours, node("g", { transform: `translate(0 ${top})` }, elements)), width };
  }

  const layout = layoutOf(view, width / columns, size.height ?? (columns > 2 ? 170 : 200));
  const rowTop = (row) => top + row * layout.height;
  const below = rowTop(Math.ceil(panels.length / columns));
  const bar = view.colour && colourBarOf(view, below, width, colours);
  const legend = legendOf(view, bar ? bar.bottom : below, width, colours);

  const notes = (view.notes ?? []).flatMap((note) => wrapped(note.replace(/`/g, ""), width - 12));
  const tree = sheetOf(view, width, legend.bottom + ROW * notes.length + 4, colours, [
    panels.map((panel, i) => node("g", { class: "panel", transform: `translate(${(i % columns) * layout.width} ${rowTop(Math.floor(i / columns))})` },
      panelOf(view, panel, layout, colours))),
    bar?.element,
    legend.element,
    textRows(width / 2, legend.bottom + ROW, notes)]);
  return { tree, width, valueAt: (fraction) => layout.horizontals[0].across.valueAt(fraction * width) };
}

/** The tree of a view of view.js as a file. It has no caption below it, so it gets the omissions as notes. */
export const savedPlot = (view) => plot({ ...view, notes: [...(view.notes ?? []), ...view.omissions] }, PRINT_COLOURS).tree;
