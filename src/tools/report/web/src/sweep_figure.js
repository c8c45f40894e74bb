// The figures of a sweep's page: the declared ones, and one with controls for any metric against a parameter or another metric.
import { elementOf, h, isNarrow, section } from "./dom.js";
import { figure } from "./figure.js";
import { suitsLogarithm } from "./figure/axes.js";
import { firstPlot, linesOf } from "./figure/lines.js";
import { markup } from "./figure/markup.js";
import { PAGE_COLOURS, PRINT_COLOURS, plot, savedPlot } from "./figure/plot.js";
import { tornado } from "./figure/tornado.js";
import { choicesOf, drawableLines, viewOf } from "./figure/view.js";
import { csvRows } from "./table.js";

const LINES_AT_FIRST = 7; // one for each colour
const DRAG_LEAST = 0.02; // of the width, for a zoom
const SIZE_WITH_CONTROLS = { width: 640, height: 300 };
const NARROW_SIZE = { width: 360, height: 200 };
const PIXELS_PER_UNIT = 1.35;

const isMetric = (axis) => !axis.isParameter;
const labelsOf = (axes) => axes.map(({ label }) => label).join(", ");

function titleOf({ xs, ys, colour, bars, label }) {
  if (bars) return `Parts of the ${label}`;
  return colour ? `${colour.label} against ${labelsOf([...xs, ...ys])}` : `${labelsOf(ys)} against ${labelsOf(xs)}`;
}

const savedFigure = (view, picture) =>
  figure(titleOf(view), { drawing: () => `${markup(savedPlot(view))}\n`, rows: () => csvRows(view.table.columns, view.table.rows) }, picture);

/** `zoom` gets the range of x values that the pointer was dragged across, or null after a double click. */
function zoomablePlot(view, description, zoom) {
  const { tree, valueAt } = plot(view, PAGE_COLOURS, isNarrow() ? NARROW_SIZE : SIZE_WITH_CONTROLS);
  const element = elementOf(tree);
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
    this.parameters = sweep.parameters;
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
      along, range: null, ...(x && { x, logX: suitsLogarithm(x, this.sweep.all) }), ...(y && { y, logY: suitsLogarithm(y, this.sweep.all) }) });
  }

  listLines(along) {
    const lines = drawableLines(linesOf(this.sweep, { points: this.sweep.all, along }).lines).shown;
    const hidden = (this.state.hidden = new Set(lines.slice(LINES_AT_FIRST).map((line) => line.number)));
    const show = (line, shown) => {
      if (shown) hidden.delete(line.number);
      else hidden.add(line.number);
      this.change({});
    };
    this.switches.replaceChildren(...(lines.length > 1 ? lines : []).map((line) => h("label", {},
      h("input", { type: "checkbox", checked: !hidden.has(line.number), onchange: (event) => show(line, event.target.checked) }),
      ` ${line.name}`)));
  }

  change(changes) {
    const { sweep, controls } = this;
    const state = Object.assign(this.state, changes);
    for (const name of ["x", "y", "along"]) controls[name].selectedIndex = controls[name].axes.indexOf(state[name]);
    for (const name of ["logX", "logY"]) controls[name].checked = state[name];
    controls.logX.disabled = !state.x.numeric;
    this.alongLabel.hidden = !isMetric(state.x);

    const [min, max] = state.range ?? [];
    const view = viewOf(sweep, {
      points: sweep.all, along: state.along, hidden: [...state.hidden],
      x: { ...state.x, log: state.logX, min, max }, ys: [{ ...state.y, log: state.logY }] });
    this.holder.replaceChildren(
      savedFigure(view, zoomablePlot(view, `${titleOf(view)}. The CSV file has the values.`, (range) => this.change({ range }))),
      h("p", { class: "quiet", role: "status" }, view.caption,
        state.range && " Zoomed.",
        h("span", { class: "on-screen" }, state.range ? " Double-click to see all points." : " Drag across the plot to zoom.")));
  }
}

/** An entry of `figures`, as `conclave report -o FILE.svg` draws it. */
export function declaredFigure(sweep, declared) {
  const choices = choicesOf(sweep, declared);
  if (choices.problem) return h("p", { class: "note" }, `Not drawn: ${choices.problem}.`);
  const view = viewOf(sweep, choices);
  const { tree, width } = plot(isNarrow() ? { ...view, columns: 1 } : view, PAGE_COLOURS);
  const picture = h("div", { class: "picture", role: "img", "aria-label": `${titleOf(view)}. The CSV file has the values.` }, elementOf(tree));
  const holder = h("div", {}, savedFigure(view, picture), h("p", { class: "quiet" }, view.caption));
  holder.style.maxWidth = `${Math.max(width * PIXELS_PER_UNIT, SIZE_WITH_CONTROLS.width)}px`;
  return holder;
}

export function rankingFigure(ranking) {
  const title = `Effect of each setting on ${ranking.label}`;
  // A change that was not selected has other seeds than the unchanged scenario, so their figures cannot be compared.
  const rows = () => [["path", "value", "origin", "changed to", `${ranking.label} [${ranking.unit}]`, "effect", "marks", "seeds", "relative change on these seeds"],
    ["unchanged", null, null, null, ranking.figure, null, ranking.marks.join(", "), null, null],
    ...ranking.settings.flatMap(({ path, value, origin, changes }) =>
      changes.map((change) => [path, value, origin, change.value, change.figure, change.effect, change.marks.join(", "), change.seeds, change.change]))];
  return figure(title, { drawing: () => markup(tornado(ranking, PRINT_COLOURS).tree), rows },
    h("div", { class: "picture", role: "img", "aria-label": `${title}. The CSV file has the values.` }, elementOf(tornado(ranking, PAGE_COLOURS).tree)));
}

/** Requires a metric and a parameter. If one of the `declared` figures already shows its first plot, it opens only on request. */
export function figureSection(sweep, declared) {
  const parts = () => {
    const { tools, switches, holder } = new SweepFigure(sweep);
    return [tools, holder, switches];
  };

  const first = firstPlot(sweep, sweep.parameters);
  const showsFirst = ({ x, ys }) => x?.name === first.x.name && ys.some(({ name }) => name === first.y.name);
  if (!declared.some((each) => showsFirst(choicesOf(sweep, each)))) return section("Metrics", parts());

  const summary = h("summary", {}, "Plot any metric against any parameter");
  summary.addEventListener("click", () => summary.after(...parts()), { once: true });
  return section("Metrics", h("details", {}, summary));
}
