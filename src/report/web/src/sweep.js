// The report of a sweep: metrics against parameters, failures by reason, a row for each point.
import { commandLine } from "./command.js";
import { curve } from "./curve.js";
import { h, section } from "./dom.js";
import { table } from "./table.js";
import { count, duration } from "./units.js";

const UNITS = { ns: 1, us: 1e3, ms: 1e6, s: 1e9, min: 60e9, h: 3600e9, "%": 0.01, B: 1, kB: 1e3, MB: 1e6, GB: 1e9, bps: 1, kbps: 1e3, Mbps: 1e6, Gbps: 1e9, f: 1, Mf: 1e6, Gf: 1e9 };

/** A quantity as a number, nothing if it is none. */
export function quantity(text) {
  const [, number, unit] = String(text).match(/^([+-]?[\d.]+(?:e[+-]?\d+)?)\s*([a-zA-Z%]*)$/) || [];
  if (number === undefined || (unit && !(unit in UNITS))) return null;
  return Number(number) * (unit ? UNITS[unit] : 1);
}

/** Student's t for a two-sided interval of 95 %. */
const T95 = [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228, 2.201, 2.179, 2.16, 2.145, 2.131, 2.12, 2.11, 2.101, 2.093, 2.086, 2.08, 2.074, 2.069, 2.064, 2.06, 2.056, 2.052, 2.048, 2.045, 2.042];

/** The mean, and half its confidence interval; that is nothing for a single value. */
export function meanOf(values) {
  const known = values.filter((value) => !Number.isNaN(value));
  const size = known.length;
  if (!size) return { size, mean: null, half: null };
  const mean = known.reduce((sum, value) => sum + value, 0) / size;
  if (size === 1) return { size, mean, half: null };
  const variance = known.reduce((sum, value) => sum + (value - mean) ** 2, 0) / (size - 1);
  return { size, mean, half: (T95[size - 2] ?? 1.96 + 2.46 / (size - 1)) * Math.sqrt(variance / size) };
}

const short = (value) => (value == null ? "" : String(Number(value.toPrecision(4))));
const shown = (value, unit) => (value != null && unit === "ns" ? duration(value) : short(value));
const withUnit = ({ name, unit }) => (unit && unit !== "1" ? `${name} [${unit}]` : name);
const lastPart = (path) => path.split(".").pop();

/** Short names of parameters, longer where two would be the same. */
function namesOf(paths) {
  return paths.map((path) => (paths.filter((other) => lastPart(other) === lastPart(path)).length > 1 ? path : lastPart(path)));
}

/** A curve of a metric against a parameter for each combination of the others. */
function against(sweep, metric, at) {
  const { points, names } = sweep;
  const texts = [...new Set(points.map((point) => point.values[at]))];
  const numeric = texts.every((text) => quantity(text) !== null);
  const place = (text) => (numeric ? quantity(text) : texts.indexOf(text));
  const xs = [...new Set(texts.map(place))].sort((a, b) => a - b);
  const others = names.map((_, i) => i).filter((i) => i !== at);
  const lines = new Map();
  points.forEach((point, i) => {
    const name = others.map((other) => `${names[other]} ${point.values[other] ?? "–"}`).join(", ") || metric.name;
    if (!lines.has(name)) lines.set(name, { name, values: xs.map(() => null), halves: xs.map(() => null) });
    const { mean, half } = sweep.means[i][metric.at];
    const column = xs.indexOf(place(point.values[at]));
    lines.get(name).values[column] = mean;
    lines.get(name).halves[column] = half;
  });
  const labels = numeric ? new Map(texts.map((text) => [quantity(text), text])) : new Map(texts.map((text, i) => [i, text]));
  const all = [...lines.values()];
  return h("div", {},
    all.length > 7 && h("p", { class: "note" }, `The first 7 of ${all.length} combinations of the other parameters; the table has all.`),
    curve({
      title: `${metric.name} against ${names[at]}`,
      x: { name: names[at], values: xs, labels },
      lines: all.slice(0, 7).map((line) => ({ ...line, name: withUnit({ name: line.name, unit: metric.unit }) })),
    }));
}

export function sweepReport(about) {
  const { columns } = about;
  const names = namesOf(about.paths);
  const metrics = about.metrics.map((metric, at) => ({ ...metric, at }));
  const runs = about.points.map(() => []);
  columns.point.forEach((point, run) => runs[point].push(run));
  const means = runs.map((ofPoint) => metrics.map(({ at }) => meanOf(ofPoint.map((run) => columns[`metric ${at}`][run]))));
  const sweep = { points: about.points, names, means };
  const failed = (run) => about.ends[columns.end[run]] !== "pass";

  const reasons = new Map();
  columns.end.forEach((end, run) => {
    if (!failed(run)) return;
    const reason = about.ends[end];
    if (!reasons.has(reason)) reasons.set(reason, []);
    reasons.get(reason).push(run);
  });
  const again = (run) => `${about.points[columns.point[run]].command} --seed ${columns.seed[run]}`;

  const command = h("div", {});
  const figure = h("div", {});
  const choice = (label, options, draw) => {
    const select = h("select", { onchange: draw }, options.map((name, i) => h("option", { value: i }, name)));
    return [select, h("label", {}, `${label} `, select)];
  };
  const draw = () => figure.replaceChildren(against(sweep, metrics[metric.value], Number(parameter.value)));
  const [metric, metricLabel] = choice("metric", metrics.map((one) => one.name), () => draw());
  const [parameter, parameterLabel] = choice("against", names, () => draw());
  const varied = names.findIndex((_, i) => about.points.every((point) => quantity(point.values[i]) !== null));
  if (varied > 0) parameter.value = varied;
  // A metric that is the same everywhere is not what anybody came for.
  const telling = metrics.findIndex(({ at }) => new Set(means.map((ofPoint) => ofPoint[at].mean).filter((mean) => mean !== null)).size > 1);
  if (telling > 0) metric.value = telling;
  if (metrics.length && names.length) draw();

  return [
    h("p", { class: "title" }, about.title),
    h("h1", {}, about.sentence),
    reasons.size > 0 && section("Failures by reason", table([
      { name: "reason", value: ([reason]) => reason },
      { name: "runs", value: ([, failures]) => failures.length },
      { name: "points", value: ([, failures]) => new Set(failures.map((run) => columns.point[run])).size },
      { name: "the first of them again", value: ([, failures]) => again(failures[0]) },
    ], [...reasons], "failures")),
    metrics.length > 0 && names.length > 0 && section("Metrics", h("div", { class: "tools" }, metricLabel, parameterLabel,
      h("span", { class: "quiet" }, "means; bars are 95 % confidence intervals")), figure),
    section("Points", h("p", { class: "quiet" }, "Choose a point to see the command that repeats it. What the sweep's file sets for all points (`set`) is not in it."), command, table([
      ...names.map((name, i) => ({ name, value: (at) => quantity(about.points[at].values[i]) ?? about.points[at].values[i], show: (at) => about.points[at].values[i] })),
      { name: "runs", value: (at) => runs[at].length },
      { name: "failed", value: (at) => runs[at].filter(failed).length },
      ...metrics.map((one) => ({
        name: withUnit(one),
        value: (at) => means[at][one.at].mean,
        show: (at) => shown(means[at][one.at].mean, one.unit) + (means[at][one.at].half ? ` ± ${shown(means[at][one.at].half, one.unit)}` : ""),
      })),
      { name: "again", value: (at) => about.points[at].command, show: (at) => h("button", {
        type: "button",
        onclick: () => {
          command.replaceChildren(commandLine(`${about.points[at].command} --seed ${columns.seed[runs[at][0]] ?? 1}`));
          command.scrollIntoView({ block: "nearest" });
        },
      }, "command") },
    ], about.points.map((_, i) => i), "points")),
    h("p", { class: "quiet" }, `${count(columns.point.length)} runs of ${about.scenario}`),
  ];
}
