// The figure of a sweep with its controls: a metric against a parameter or another metric.
import { h, section } from "./dom.js";
import { figure } from "./figure.js";
import { estimateText } from "./statistics.js";
import { firstPlot, linesAlong, parameterAxis, suitsLogarithm } from "./sweep_lines.js";
import { PAGE_COLOURS, PRINT_COLOURS, STYLES_MAX, sweepPlot } from "./sweep_plot.js";
import { count } from "./units.js";

const LINES_AT_FIRST = 7; // one for each colour
const DRAG_LEAST = 0.02; // of the width, for a zoom

const counted = (number, noun) => `${count(number)} ${noun}${number === 1 ? "" : "s"}`;
const isMetric = (axis) => !axis.labels;

/** What the figure shows in one state of the controls. */
function viewOf(sweep, { x, y, along, logX, logY, range, hidden }) {
  const { lines, tied } = linesAlong(sweep, along);
  const metrics = [...new Set([x, y])].filter(isMetric);
  const chosen = lines.filter((line) => line.style < STYLES_MAX && !hidden.has(line.style));
  const known = (point) => x.estimates[point].mean !== null && y.estimates[point].mean !== null;
  const positive = (point) => (!logX || x.estimates[point].mean > 0) && (!logY || y.estimates[point].mean > 0);
  const inRange = (point) => !range || (x.estimates[point].mean >= range[0] && x.estimates[point].mean <= range[1]);
  const drawn = (point) => known(point) && positive(point) && inRange(point);
  const describe = (point) => [
    sweep.names.map((name, i) => `${name} ${sweep.textOf(point, i)}`).join(", "),
    ...metrics.map(({ title, estimates }) =>
      `${title}: ${estimateText(estimates[point])}, from ${counted(estimates[point].size, "value")}`),
  ].join("\n");
  const pointOf = (point) =>
    ({ x: x.estimates[point], y: y.estimates[point], saturated: sweep.isSaturated(point), describe: () => describe(point) });
  const all = chosen.flatMap((line) => line.points);
  return {
    lines,
    chosen,
    tied,
    metrics,
    points: all.filter(drawn),
    withoutValue: all.filter((point) => !known(point)).length,
    notPositive: all.filter((point) => known(point) && !positive(point)).length,
    plot: {
      x: { title: x.title, labels: x.labels, log: logX, range },
      y: { title: y.title, log: logY },
      lines: chosen.map((line) => ({ ...line, points: line.points.filter(drawn).map(pointOf) })),
    },
  };
}

/** What the means rest on, and what the plot leaves out. */
function captionOf(sweep, view, { along, range }) {
  let [least, most] = [Infinity, 0];
  for (const { estimates } of view.metrics)
    for (const point of view.points) [least, most] = [Math.min(least, estimates[point].size), Math.max(most, estimates[point].size)];
  const values = `${least < most ? `${count(least)} to ` : ""}${counted(most, "value")}`;
  return [
    most > 0 && `Each point is the mean of ${values}${most > 1 ? ", with its 95% confidence interval" : ""}.`,
    "Failed runs count if they have the metric.",
    view.points.some(sweep.isSaturated) &&
      "At a saturated point the backlog kept growing in at least half of the runs, so its latency depends on their length.",
    view.tied.length > 0 && `Along with ${along.name}, the points differ in ${view.tied.join(", ")}.`,
    view.withoutValue > 0 && `Not drawn: ${counted(view.withoutValue, "point")} without a value.`,
    view.notPositive > 0 && `Not drawn on a logarithmic axis: ${counted(view.notPositive, "point")} at or below zero.`,
    view.chosen.length < view.lines.length &&
      `The plot shows ${view.chosen.length} of ${count(view.lines.length)} lines; the CSV file has all.`,
    range ? "Zoomed; double-click to see all points." : "Drag across the plot to zoom.",
  ].filter(Boolean).join(" ");
}

/** The CSV file has a row for each point of the sweep, line by line. */
function rowsOf(sweep, { lines, metrics }) {
  const titles = ({ title }) => [title, `${title}, half-width of the 95% confidence interval`, `${title}, number of values`];
  return [[...sweep.names, ...metrics.flatMap(titles), "saturated runs"], ...lines.flatMap((line) => line.points).map((point) => [
    ...sweep.names.map((_, i) => sweep.textOf(point, i)),
    ...metrics.flatMap(({ estimates }) => [estimates[point].mean, estimates[point].half, estimates[point].size]),
    sweep.saturatedRuns[point]])];
}

/** `zoom` gets the range of x values that the pointer was dragged across, or null after a double click. */
function zoomablePlot(plot, description, zoom) {
  const { element, valueAt } = sweepPlot(plot, PAGE_COLOURS);
  const fractionOf = ({ clientX }) => {
    const box = element.getBoundingClientRect();
    return (clientX - box.left) / box.width;
  };
  let from = null;
  return h("div", {
    class: "picture",
    role: "img",
    "aria-label": description,
    onmousedown: (event) => {
      event.preventDefault(); // no selection of text
      from = fractionOf(event);
    },
    onmouseleave: () => (from = null),
    onmouseup: (event) => {
      const ends = [from ?? fractionOf(event), fractionOf(event)].sort((a, b) => a - b);
      if (ends[1] - ends[0] >= DRAG_LEAST) zoom(ends.map(valueAt));
    },
    ondblclick: () => zoom(null),
  }, element);
}

class SweepFigure {
  constructor(sweep) {
    this.sweep = sweep;
    this.parameters = sweep.names.map((_, i) => parameterAxis(sweep, i));
    this.state = {};
    this.holder = h("div", {});
    this.holder.style.maxWidth = "860px";
    const { metrics } = sweep;
    const toggle = (name) => h("input", {
      type: "checkbox", name, onchange: (event) => this.change({ [name]: event.target.checked, range: null }) });
    this.controls = {
      y: this.select("y", [["metrics", metrics]]),
      x: this.select("x", [["parameters", this.parameters], ["metrics", metrics]]),
      along: this.select("along", [["parameters", this.parameters]]),
      logX: toggle("logX"),
      logY: toggle("logY"),
    };
    const { x, y, along, logX, logY } = this.controls;
    this.alongLabel = h("label", {}, "for each value of ", along);
    this.switches = h("div", { class: "tools", role: "group", "aria-label": "lines" });
    this.tools = h("div", { class: "tools" },
      h("label", {}, "metric ", y), h("label", {}, "against ", x), this.alongLabel,
      h("label", {}, logX, " logarithmic x"), h("label", {}, logY, " logarithmic y"));
    this.choose(firstPlot(sweep, this.parameters));
  }

  select(name, groups) {
    const axes = groups.flatMap(([, members]) => members);
    const control = h("select", { name, onchange: () => this.choose({ [name]: axes[control.selectedIndex] }) },
      groups.map(([label, members]) => h("optgroup", { label }, members.map((axis) => h("option", {}, axis.name)))));
    control.style.maxWidth = "22em";
    return Object.assign(control, { axes });
  }

  /** A new axis gets the scale that suits it, and a new parameter gets its own lines. */
  choose({ x, y, along = x && !isMetric(x) ? x : this.state.along }) {
    if (along !== this.state.along) this.listLines(along);
    this.change({
      along, range: null, ...(x && { x, logX: suitsLogarithm(x) }), ...(y && { y, logY: suitsLogarithm(y) }) });
  }

  listLines(along) {
    const lines = linesAlong(this.sweep, along).lines.slice(0, STYLES_MAX);
    const hidden = (this.state.hidden = new Set(lines.slice(LINES_AT_FIRST).map((line) => line.style)));
    const show = (line, shown) => {
      if (shown) hidden.delete(line.style);
      else hidden.add(line.style);
      this.change({});
    };
    this.switches.replaceChildren(...(lines.length > 1 ? lines : []).map((line) => h("label", {},
      h("input", { type: "checkbox", checked: !hidden.has(line.style), onchange: (event) => show(line, event.target.checked) }),
      ` ${line.name}`)));
  }

  change(changes) {
    const { sweep, controls } = this;
    const state = Object.assign(this.state, changes);
    for (const name of ["x", "y", "along"]) controls[name].selectedIndex = controls[name].axes.indexOf(state[name]);
    for (const name of ["logX", "logY"]) controls[name].checked = state[name];
    controls.logX.disabled = !state.x.numeric;
    this.alongLabel.hidden = !isMetric(state.x);
    const view = viewOf(sweep, state);
    const title = `${state.y.name} against ${state.x.name}`;
    const drawing = () => new XMLSerializer().serializeToString(sweepPlot(view.plot, PRINT_COLOURS).element);
    this.holder.replaceChildren(
      figure(title, { drawing, rows: () => rowsOf(sweep, view) },
        zoomablePlot(view.plot, `${title}. The CSV file has the values.`, (range) => this.change({ range }))),
      h("p", { class: "quiet", role: "status" }, captionOf(sweep, view, state)));
  }
}

/** Requires a metric and a parameter. */
export function figureSection(sweep) {
  const { tools, switches, holder } = new SweepFigure(sweep);
  return section("Metrics", tools, holder, switches);
}
