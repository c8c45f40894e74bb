// Curves, with the times of faults shaded behind them. Each can be saved, as a drawing and as numbers.
import uPlot from "uplot";
import { h, svg } from "./dom.js";
import { figure } from "./figure.js";
import { ticks } from "./units.js";

const COLOURS = ["--c1", "--c2", "--c3", "--c4", "--c5", "--c6", "--c7"];

const short = (value) => String(Number(value.toPrecision(4)));

function drawing({ title, x, lines, faults = [] }) {
  const [width, height, left, top, bottom] = [640, 320, 60, 30, 40];
  const all = lines.flatMap((line) => line.values.filter((value) => value != null));
  const most = Math.max(...all, 0) || 1;
  const from = x.values[0];
  const until = x.values[x.values.length - 1];
  const at = (value) => left + ((value - from) / (until - from || 1)) * (width - left - 10);
  const up = (value) => height - bottom - (value / most) * (height - top - bottom);
  const text = (px, py, words, more) => svg("text", { x: px, y: py, "font-size": 12, fill: "#333", ...more }, words);
  const shades = faults.map(([begin, end]) => {
    const [a, b] = [at(Math.max(begin, from)), at(Math.min(end, until))];
    return b > a && svg("rect", { x: a, width: b - a, y: top, height: height - top - bottom, fill: "#b3261e", opacity: 0.12 });
  });
  const style = getComputedStyle(document.documentElement);
  const curves = lines.map((line, i) => {
    const stroke = style.getPropertyValue(COLOURS[i % COLOURS.length]).trim();
    const points = x.values.flatMap((value, j) => (line.values[j] == null ? [] : [`${at(value).toFixed(1)},${up(line.values[j]).toFixed(1)}`]));
    return [
      line.dots ? points.map((point) => svg("circle", { cx: point.split(",")[0], cy: point.split(",")[1], r: 2.5, fill: stroke }))
        : svg("polyline", { points: points.join(" "), fill: "none", stroke, "stroke-width": 1.6 }),
      (line.halves || []).map((half, j) => half != null && svg("line", { x1: at(x.values[j]), x2: at(x.values[j]), y1: up(line.values[j] - half), y2: up(line.values[j] + half), stroke })),
      text(width - 10, top + 4 + 15 * i, line.name, { "text-anchor": "end", fill: stroke }),
    ];
  });
  return svg("svg", { xmlns: "http://www.w3.org/2000/svg", viewBox: `0 0 ${width} ${height}`, "font-family": "sans-serif" },
    svg("rect", { width, height, fill: "white" }), text(left, 18, title, { "font-size": 14 }), shades,
    (x.labels ? x.values : ticks(from, until, 6)).map((value) => text(at(value), height - 22, x.labels?.get(value) ?? short(value), { "text-anchor": "middle" })),
    ticks(0, most, 5).map((value) => [
      svg("line", { x1: left, x2: width - 10, y1: up(value), y2: up(value), stroke: "#ddd" }),
      text(left - 6, up(value) + 4, short(value), { "text-anchor": "end" })]),
    curves, text(width / 2, height - 6, x.name, { "text-anchor": "middle" })).outerHTML;
}

/**
 * A figure: `x` is { name, values, labels? }, labels a map from values to texts; `lines` are { name, values, halves?, dots? }
 * with as many values, null where there is none; halves are of confidence intervals; `faults` are [from, until] on the x axis.
 */
export function curve(shown) {
  const { title, x, lines, faults = [] } = shown;
  const holder = h("div", { role: "img", "aria-label": `${title}: ${lines.map((line) => line.name).join(", ")} over ${x.name}. The CSV has the numbers.` });
  const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
  const shade = (plot) => {
    plot.ctx.fillStyle = colour("--shade");
    for (const [from, until] of faults) {
      const left = Math.max(plot.valToPos(from, "x", true), plot.bbox.left);
      const right = Math.min(plot.valToPos(until, "x", true), plot.bbox.left + plot.bbox.width);
      if (right > left) plot.ctx.fillRect(left, plot.bbox.top, right - left, plot.bbox.height);
    }
  };
  const bars = (plot) => {
    lines.forEach((line, i) => {
      if (!line.halves) return;
      plot.ctx.strokeStyle = colour(COLOURS[i % COLOURS.length]);
      line.halves.forEach((half, j) => {
        if (half == null) return;
        const left = plot.valToPos(x.values[j], "x", true);
        plot.ctx.beginPath();
        plot.ctx.moveTo(left, plot.valToPos(line.values[j] - half, "y", true));
        plot.ctx.lineTo(left, plot.valToPos(line.values[j] + half, "y", true));
        plot.ctx.stroke();
      });
    });
  };
  const labelled = x.labels && { splits: () => x.values, values: (_, marks) => marks.map((mark) => x.labels.get(mark)) };
  let plot;
  const draw = () => {
    plot?.destroy();
    const axis = { stroke: colour("--quiet"), grid: { stroke: colour("--line"), width: 1 }, ticks: { stroke: colour("--line") } };
    plot = new uPlot({
      width: Math.max(holder.clientWidth, 280),
      height: 240,
      scales: { x: { time: false }, y: { range: (_, __, most) => [0, most > 0 ? most * 1.08 : 1] } },
      axes: [{ ...axis, label: x.name, labelSize: 20, ...labelled }, { ...axis, size: 60 }],
      series: [{ label: x.name }, ...lines.map((line, i) => ({
        label: line.name,
        stroke: colour(COLOURS[i % COLOURS.length]),
        width: line.dots ? 0 : 1.6,
        spanGaps: true,
        points: line.dots ? { show: true, size: 5, fill: colour(COLOURS[i % COLOURS.length]) } : { show: x.values.length < 40 },
      }))],
      hooks: { drawClear: [shade], draw: [bars] },
    }, [x.values, ...lines.map((line) => line.values)], holder);
  };
  let width = 0;
  new ResizeObserver(() => {
    if (holder.clientWidth === width) return;
    width = holder.clientWidth;
    draw();
  }).observe(holder);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", draw);
  const withHalves = (line) => (line.halves ? [line.name, `${line.name}, half the confidence interval`] : [line.name]);
  const rows = () => [[x.name, ...lines.flatMap(withHalves)], ...x.values.map((value, i) =>
    [x.labels?.get(value) ?? value, ...lines.flatMap((line) => (line.halves ? [line.values[i], line.halves[i]] : [line.values[i]]))])];
  return figure(title, { drawing: () => drawing(shown), rows }, holder);
}
