// A metric as the colour of a cell for each pair of values of two parameters.
import { rounded, groupedTickLabel } from "../units.js";
import { exactly, grouped } from "./axes.js";
import { node } from "./markup.js";
import { scaleOf, tenths } from "./scale.js";

const LABELS_MAX = 12; // on one axis
const BAR_STEPS = 48;
/** It gets darker throughout, so it also reads in greyscale. */
const RAMP = [[255, 250, 205], [160, 215, 170], [60, 165, 190], [40, 90, 165], [20, 25, 85]];

/** The values that a parameter has at these points, as categories in ascending order. */
export function cellAxis(axis, points) {
  const firsts = grouped(points, (point) => axis.ranks[point]).map(([point]) => point)
    .sort((a, b) => axis.estimates[a].mean - axis.estimates[b].mean);
  const ranks = firsts.map((point) => axis.ranks[point]);
  const label = (point) => (axis.numeric ? groupedTickLabel(Number(axis.estimates[point].mean.toPrecision(4))) : axis.texts[point]);
  return {
    ...axis, numeric: false, log: false, estimates: axis.ranks.map((rank) => exactly(ranks.indexOf(rank))),
    values: firsts.map((point, i) => (axis.numeric && i % Math.ceil(firsts.length / LABELS_MAX) ? "" : label(point))),
  };
}

function colourAt(fraction) {
  const place = Math.min(Math.max(fraction, 0), 1) * (RAMP.length - 1);
  const step = Math.min(Math.floor(place), RAMP.length - 2);
  return `rgb(${RAMP[step].map((part, i) => Math.round(part + (place - step) * (RAMP[step + 1][i] - part))).join()})`;
}

/** Maps the values of the view's `colour` to the places from `start` to `end`. */
const colourScale = ({ colour, drawn }, start, end) => scaleOf(colour, drawn.map((point) => exactly(point.value.mean)), start, end);

/** `signsOf` gives the paths of a point's marks, which stand in the corner of its cell. */
export function cellsOf(view, points, across, up, signsOf) {
  const scale = colourScale(view, 0, 1);
  return node("g", { class: "cells" }, points.map((point) => {
    const [left, right, top, bottom] =
      [across.at(point.x.mean - 0.5), across.at(point.x.mean + 0.5), up.at(point.y.mean + 0.5), up.at(point.y.mean - 0.5)];
    const fraction = scale.unclipped(point.value.mean);
    const [words, ink] = [rounded(point.value.mean, 3), fraction > 0.65 ? "#fff" : "#000"];
    const size = Math.min(0.6, (bottom - top) / 32, (right - left) / 32);
    return [
      node("rect", { class: "cell", x: left, y: top, width: tenths(right - left), height: tenths(bottom - top), fill: colourAt(fraction) },
        node("title", {}, point.describe())),
      7 * words.length <= right - left && bottom - top >= 14 &&
        node("text", { x: tenths((left + right) / 2), y: tenths((top + bottom) / 2 + 4), "text-anchor": "middle", fill: ink }, words),
      signsOf(point).map((shape) => node("path", {
        d: `M0 0${shape}`,
        transform: `translate(${tenths(right - 9 * size)} ${tenths(top + 9 * size)}) scale(${size.toFixed(2)})`,
        fill: "none", stroke: ink, "stroke-width": 1.4 })),
    ];
  }));
}

/** The key to the colours, centred below `top`. */
export function colourBarOf(view, top, width, colours) {
  const [left, right] = [width / 2 - 120, width / 2 + 120];
  const scale = colourScale(view, left, right);
  const step = (right - left) / BAR_STEPS;
  const steps = [];
  for (let i = 0; i < BAR_STEPS; i++)
    steps.push(node("rect", { x: left + i * step, y: top + 6, width: right - left - i * step, height: 10, fill: colourAt((i + 0.5) / BAR_STEPS) }));

  const marks = scale.marks.filter((_, i) => scale.marks.length <= 6 || i % 2 === 0);
  const element = node("g", { class: "colour-bar", "text-anchor": "middle" }, steps,
    marks.map(([value, label]) => [
      node("path", { d: `M${scale.at(value)} ${top + 16}v4`, stroke: colours.ink }), node("text", { x: scale.at(value), y: top + 31 }, label)]),
    node("text", { x: width / 2, y: top + 46 }, view.colour.title));
  return { element, bottom: top + 50 };
}
