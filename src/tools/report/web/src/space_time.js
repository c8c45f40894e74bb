// The space-time diagram of a run: a lane for each agent or set of agents, time to the right, and an arrow for each message. If there
// are too many messages in view, it shows their density instead.
import { paperColour } from "./colours.js";
import { csv, h, save, section, svg } from "./dom.js";
import { widthOf } from "./figure/text.js";
import { agentStyle, downtimeBands, lanesOf } from "./lanes.js";
import { printedAs } from "./printing.js";
import { framedDrawing } from "./saved_drawing.js";
import { paintShapes, shapeElement } from "./shapes.js";
import { KINDS } from "./trace.js";
import { count, moment, timeTicks } from "./units.js";

const TITLE = "Space-time diagram";
const ARROWS_MAX = 3000; // drawn one by one
const TOP = 26;
const [LEFT, LEFT_OF_SHARED] = [96, 180];
/** The colours of explanations/space_time_svg.cpp, in the same order. Grey is last. */
const COLOURS = ["--c1", "--c2", "--c3", "--c4", "--c5", "--c6", "--c8", "--c9", "--c10", "--c11", "--c12", "--c7"];
const SIGNS = { fault: ["!", "--bad"], decision: ["◆", "--good"], stopped: ["■", "--bad"], restarted: ["▶", "--good"] };
const DROPPED = KINDS.indexOf("dropped");
const DECISIONS = /^(decided|task_awarded|job_accepted|broadcast_delivered|bundle_agreed|leader_elected)$/;

export class SpaceTime {
  /** `legend` lists the message kinds whose colours another diagram has fixed. `picked` is called with a selected row.
   * It opens on the period `opening`, or without one on all activity. */
  constructor(trace, legend, picked, opening) {
    this.trace = trace;
    this.picked = picked;
    [this.from, this.until] = opening ?? [0, Math.max(Math.min(trace.activeUntil, 1.05 * trace.lastArrival), 1)];
    this.selected = null;
    this.canvas = h("canvas", {
      tabindex: 0,
      role: "img",
      "aria-label":
        "Messages between agents over time. Arrow keys move, plus and minus zoom, n and p go to the next and the previous message.",
    });
    this.kinds = this.kindsInOrder(legend);
    this.chosen = { agents: null, agentNames: "", kind: "", faults: false, opened: new Set() };
    this.faultClasses = [...new Set([...trace.faulty, ...trace.down.keys()].map((agent) => trace.troubleOf(agent)))].sort();
    this.legend = h("p", { class: "legend" });
    this.laneList = h("p", { class: "quiet lanes" });
    this.status = h("p", { class: "quiet", role: "status" });
    this.listen();
    this.choose({});
  }

  /** The kinds of the legend, then the others by frequency. */
  kindsInOrder(legend) {
    const sizes = new Map();
    for (const row of this.trace.arrivals) sizes.set(this.trace.subject[row], (sizes.get(this.trace.subject[row]) || 0) + 1);
    const rank = (kind) => {
      const at = legend.findIndex((name) => name.replaceAll(" ", "_") === this.trace.names[kind]);
      return at < 0 ? legend.length : at;
    };
    return [...sizes.keys()].sort((a, b) => rank(a) - rank(b) || sizes.get(b) - sizes.get(a));
  }

  colourOf(subject) {
    return COLOURS[Math.min(this.kinds.indexOf(subject), COLOURS.length - 1)];
  }

  /** Shows only the messages that are chosen: those from or to the set `agents`, which the reader has called `agentNames`, those of
   * a `kind`, and with `faults` those that were lost or forged. The agents of `opened` get finer lanes. */
  choose(chosen) {
    Object.assign(this.chosen, chosen);
    const { trace } = this;
    const { agents, kind, faults, opened } = this.chosen;
    const subject = kind ? trace.names.indexOf(kind) : -1;
    this.rows = trace.arrivals.filter((row) => {
      if (kind && trace.subject[row] !== subject) return false;
      if (faults && trace.kind[row] !== DROPPED && !trace.faulty.has(trace.peer[row]) && !trace.copy[row]) return false;
      return !agents || agents.has(trace.agent[row]) || agents.has(trace.peer[row]);
    });

    const involved = new Set(agents);
    if (agents) for (const row of this.rows) involved.add(trace.agent[row]).add(trace.peer[row]);
    this.arrange(Array.from({ length: trace.agents }, (_, agent) => agent).filter((agent) => !agents || involved.has(agent)), opened);
    this.marks = Uint32Array.from(trace.rowsOf((row) => this.lanes.has(trace.agent[row]) && this.markOf(row)));
    this.signs = Array.from(this.marks, (row) => SIGNS[this.markOf(row)]);
    this.seen = new Uint32Array(this.rows.length);

    this.height = TOP + 30 + Math.max(Math.min(this.shown.length * 34, 620), this.shown.length * 17, 120);
    this.canvas.style.height = `${this.height}px`;
    this.draw();
  }

  arrange(agents, opened) {
    this.shown = lanesOf(this.trace, agents, opened.size > 0 ? opened : this.chosen.agents ?? opened);
    /** By agent: the position of its lane. */
    this.lanes = new Map(this.shown.flatMap((lane, position) => lane.agents.map((agent) => [agent, position])));
    this.bands = downtimeBands(this.trace, this.shown);
    const shared = this.shown.filter((lane) => lane.agents.length > 1);
    this.left = shared.length ? LEFT_OF_SHARED : LEFT;

    // The arrow keys change a selection, so only the button splits. The controls are then made anew, and get the focus back.
    const reopen = (agents) => {
      this.choose({ opened: new Set(agents) });
      this.laneList.querySelector("select, button")?.focus();
    };
    const lane = h("select", { "aria-label": "shared lane" }, shared.map(({ label }, i) => h("option", { value: i }, label)));
    this.laneList.replaceChildren(...[
      shared.length > 0 && `${count(agents.length)} agents in ${this.shown.length} lanes. `,
      shared.length > 0 && h("span", {}, lane, " ", h("button", { type: "button", onclick: () => reopen(shared[lane.value].agents) }, "Split"), " "),
      opened.size > 0 && h("button", { type: "button", onclick: () => reopen([]) }, "merge again"),
    ].filter(Boolean));
  }

  /** The kind of mark that a row gets on its agent's line: a fault, an outage or a decision. */
  markOf(row) {
    const kind = KINDS[this.trace.kind[row]];
    if (kind === "stopped" || kind === "restarted") return kind;
    if (kind !== "emitted") return "";
    const name = this.trace.subjectOf(row);
    if (name === "fault_injected") return "fault";
    return DECISIONS.test(name) ? "decision" : "";
  }

  x(time) {
    return this.left + ((time - this.from) / (this.until - this.from)) * (this.width - this.left - 8);
  }
  timeAt(x) {
    return this.from + ((x - this.left) / (this.width - this.left - 8)) * (this.until - this.from);
  }
  y(agent) {
    return TOP + (this.lanes.get(agent) + 0.5) * this.room;
  }
  /** The height of a lane. */
  get room() {
    return (this.height - TOP - 24) / this.shown.length;
  }

  /** The rectangles [x, y, width, height] of the downtimes in view. */
  shades() {
    const height = Math.min(this.room - 2, 22);
    return this.bands.filter((band) => band.until > this.from && band.from < this.until).map((band) => {
      const [from, until] = [this.x(Math.max(band.from, this.from)), this.x(Math.min(band.until, this.until))];
      return [from, TOP + (band.lane + 0.5) * this.room + (band.top - 0.5) * height, Math.max(until - from, 1), (band.bottom - band.top) * height];
    });
  }

  /** The first position in `rows` whose time is not before `time`. */
  position(rows, time) {
    let low = 0;
    let high = rows.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.trace.time[rows[middle]] < time) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The arrivals whose arrows cross the visible period. */
  inSight() {
    const { trace, rows, seen } = this;
    const end = this.position(rows, this.until + trace.slowest + 1);
    let found = 0;
    for (let i = this.position(rows, this.from); i < end; i++)
      if (trace.time[trace.cause[rows[i]]] <= this.until) seen[found++] = rows[i];
    return seen.subarray(0, found);
  }

  draw() {
    if (this.waiting) return;
    this.waiting = requestAnimationFrame(() => {
      this.waiting = 0;
      this.paint();
    });
  }

  /** What is in view: the shapes of the `frame`, those of the `events` in it, the `keys` of the legend, and a sentence. */
  scene() {
    this.width = this.canvas.clientWidth || this.width || 800;
    const rows = this.inSight();
    const isDense = rows.length > ARROWS_MAX;
    this.drawn = isDense ? [] : Array.from(rows);

    const events = [...this.shades().map((box) => ({ box, colour: "--down", role: "down" })),
      ...(isDense ? this.densityShapes(rows) : this.arrowShapes()), ...this.markShapes(), ...this.selectionShapes()];
    return { frame: this.frameShapes(), events, isDense, keys: this.keys(isDense), status: this.statusText(rows.length, isDense) };
  }

  statusText(messages, isDense) {
    const { agentNames, kind, faults } = this.chosen;
    const filters = [agentNames && `from or to ${agentNames}`, kind && `of the kind ${kind.replaceAll("_", " ")}`, faults && "lost, duplicated or from faulty agents"].filter(Boolean);
    return `${count(messages)} messages${this.trace.share > 1 ? " of the sample" : ""} from ${moment(this.from)} to ${moment(this.until)}` +
      (isDense ? ", shown as density" : "") + (filters.length ? ` (only those ${filters.join("; ")})` : "");
  }

  paint() {
    const { canvas } = this;
    const { frame, events, isDense, keys, status } = this.scene();
    const scale = devicePixelRatio || 1;
    canvas.width = this.width * scale;
    canvas.height = this.height * scale;
    const pen = canvas.getContext("2d");
    pen.scale(scale, scale);

    paintShapes(pen, frame);
    pen.beginPath();
    pen.rect(...this.eventArea());
    pen.clip();
    paintShapes(pen, events);

    this.legend.replaceChildren(...keys.map(({ text, swatch, ink, role = swatch && "key" }) => h("span",
      { class: role, style: ink && `color: var(${ink})` }, swatch && h("i", { style: `background: var(${swatch})` }), text)));
    this.status.textContent = isDense ? `${status}; zoom in to see single messages` : status;
  }

  /** The current view for white paper. */
  onPaper() {
    const { frame, events, keys, status } = this.scene();
    const [x, y, width, height] = this.eventArea();
    const drawing = svg("svg", { viewBox: `0 0 ${this.width} ${this.height}` }, frame.map(shapeElement),
      svg("svg", { x, y, width, height, viewBox: `${x} ${y} ${width} ${height}` }, events.map(shapeElement)));
    const paperKeys = keys.map(({ text, swatch, ink }) => ({ text, fill: paperColour(swatch), ink: paperColour(ink) }));
    return framedDrawing(TITLE, drawing, paperKeys, [`${status}.`, this.sampleText()]);
  }

  /** The messages in view, as the rows of a CSV file. */
  messageRows() {
    const { trace } = this;
    return [["sent [ns]", "arrived or lost [ns]", "from", "to", "kind", "lost"], ...Array.from(this.inSight(), (row) => [trace.time[trace.cause[row]],
      trace.time[row], trace.nameOf(trace.peer[row]), trace.nameOf(trace.agent[row]), trace.subjectOf(row), trace.kind[row] === DROPPED ? "yes" : "no"])];
  }

  /** Events are clipped to this rectangle, because messages from before the view would cross the names. */
  eventArea() {
    return [this.left - 6, 0, this.width - this.left + 6, this.height];
  }

  sampleText() {
    const { share, sampled } = this.trace;
    const lacksMarks = [...sampled].some((name) => name === "fault_injected" || DECISIONS.test(name));
    return share > 1 && `The trace is too large to show in full. The diagram has 1 in ${share} messages, each with all its arrivals` +
      `${lacksMarks ? ", and only a sample of the marks" : ""}.`;
  }

  /** The entries of the legend: a `text`, with a `swatch` before it or in an `ink`. Its `role` is its class on the page. */
  keys(isDense) {
    const { trace, kinds } = this;
    const nameOf = (kind, i) => (i === COLOURS.length - 1 && kinds.length > COLOURS.length ? "others" : trace.names[kind].replaceAll("_", " "));
    const messages = isDense ? [{ swatch: "--c1", text: "messages received, stronger if more" }, { swatch: "--bad", text: "mostly lost" }]
      : kinds.slice(0, COLOURS.length).map((kind, i) => ({ swatch: COLOURS[i], text: nameOf(kind, i) }));
    return [...messages, { text: "◆ decision", ink: "--good" }, trace.leaders.size > 0 && { text: "★ leader" }, trace.down.size > 0 && { swatch: "--down", text: "down", role: "down" },
      { text: "! fault", ink: "--bad" }, { text: "■ host down", ink: "--bad" }, { text: "▶ host up", ink: "--good" }, { text: "× lost", ink: "--bad" },
      ...this.faultClasses.map((fault) => ({ text: agentStyle(fault)[0] + fault, ink: agentStyle(fault)[1], role: "class" }))].filter(Boolean);
  }

  frameShapes() {
    const lanes = this.shown.flatMap(({ agents: [agent], fault, label }) => [
      { line: [this.left, this.y(agent), this.width - 8, this.y(agent)], colour: "--line" },
      { text: label, at: [this.left - 8, this.y(agent)], anchor: "end", widthMax: this.left - 10, colour: agentStyle(fault)[1], role: "lane" },
    ]);
    const axis = timeTicks(this.from, this.until, this.width / 130).flatMap(([time, label]) => [
      { text: label, at: [Math.min(this.x(time), this.width - widthOf(label) / 2), this.height - 10], anchor: "middle", colour: "--quiet" },
      { box: [this.x(time), TOP - 8, 0.5, this.height - TOP - 12], colour: "--quiet" },
    ]);
    return [...lanes, ...axis];
  }

  arrowShapes() {
    const { trace } = this;
    const opacity = this.drawn.length > 600 ? 0.6 : 0.9;
    return this.drawn.flatMap((row) => {
      const isLost = trace.kind[row] === DROPPED;
      const line = this.wayOf(row);
      const [, , x, y] = line;
      const ends = isLost ? [{ line: [x - 4, y - 4, x + 4, y + 4] }, { line: [x - 4, y + 4, x + 4, y - 4] }] : [{ box: [x - 2, y - 2, 4, 4] }];
      const arrow = { line, isDashed: isLost, role: "message", title: () => `${moment(trace.time[row])}: ${trace.describe(row)}` };
      return [arrow, ...ends].map((shape) => ({ ...shape, colour: isLost ? "--bad" : this.colourOf(trace.subject[row]), opacity }));
    });
  }

  /** The ends of an arrival's arrow. The arrow of a lost message ends at its intended receiver. */
  wayOf(row) {
    const { trace } = this;
    const x1 = this.x(trace.time[trace.cause[row]]);
    const y1 = this.y(trace.peer[row]);
    const x2 = this.x(trace.time[row]);
    const y2 = this.y(trace.agent[row]);
    return [x1, y1, x2, y2];
  }

  /** Shades each lane by the messages that its average agent receives in each few pixels. */
  densityShapes(rows) {
    const { trace } = this;
    const step = 3;
    const cells = Math.ceil((this.width - this.left) / step);
    const lanes = this.shown.length;
    const counts = new Uint32Array(cells * lanes);
    const lost = new Uint32Array(cells * lanes);

    const firstCell = new Uint32Array(trace.agents);
    for (const [agent, lane] of this.lanes) firstCell[agent] = lane * cells;
    const scale = (this.width - this.left - 8) / (this.until - this.from) / step;
    for (const row of rows) {
      const column = Math.floor((trace.time[row] - this.from) * scale);
      if (column < 0 || column >= cells || trace.ignored(row)) continue;
      const cell = firstCell[trace.agent[row]] + column;
      counts[cell]++;
      if (trace.kind[row] === DROPPED) lost[cell]++;
    }

    const { room } = this;
    const density = (cell) => counts[cell] / this.shown[Math.floor(cell / cells)].agents.length;
    const most = counts.reduce((highest, _, cell) => Math.max(highest, density(cell)), 0);
    return Array.from(counts.keys()).filter((cell) => counts[cell] > 0).map((cell) => ({
      box: [this.left + (cell % cells) * step, TOP + Math.floor(cell / cells) * room + room * 0.25, step, room * 0.5],
      colour: lost[cell] * 2 > counts[cell] ? "--bad" : "--c1",
      opacity: 0.2 + 0.8 * Math.sqrt(density(cell) / most),
      role: "density",
    }));
  }

  markShapes() {
    const { trace, marks } = this;
    const last = new Map();
    const shapes = [];
    for (let i = this.position(marks, this.from); i < marks.length && trace.time[marks[i]] <= this.until; i++) {
      const row = marks[i];
      const x = this.x(trace.time[row]);
      const [sign, colour] = this.signs[i];
      const place = this.lanes.get(trace.agent[row]) * 4 + "!◆■▶".indexOf(sign);
      if (x - last.get(place) < 6) continue;
      last.set(place, x);
      shapes.push({ text: sign, at: [x, this.y(trace.agent[row]) - 8], anchor: "middle", colour, role: "sign" });
    }
    return shapes;
  }

  selectionShapes() {
    const { trace, selected, lanes } = this;
    if (selected === null) return [];
    const rows = trace.arrival(selected) ? [selected] : trace.effects(selected).filter((row) => trace.arrival(row));
    const arrows = rows.filter((row) => lanes.has(trace.agent[row]) && lanes.has(trace.peer[row])).map((row) => ({ line: this.wayOf(row), width: 2.5, colour: "--ink" }));
    if (!lanes.has(trace.agent[selected])) return arrows;
    return [...arrows, { ring: [this.x(trace.time[selected]), this.y(trace.agent[selected]), 6], colour: "--ink" }];
  }

  show(from, until) {
    const least = 10;
    const length = Math.min(Math.max(until - from, least), this.trace.end || least);
    this.from = Math.min(Math.max(from, 0), Math.max(this.trace.end - length, 0));
    this.until = this.from + length;
    this.draw();
  }

  zoom(factor, around = (this.from + this.until) / 2) {
    this.show(around - (around - this.from) * factor, around + (this.until - around) * factor);
  }

  /** Selects a row, and centres the view on it if it is out of sight. */
  select(row) {
    this.selected = row;
    const time = this.trace.time[row];
    const length = this.until - this.from;
    if (time < this.from || time > this.until) this.show(time - length / 2, time + length / 2);
    else this.draw();
  }

  nearest(x, y) {
    let best = null;
    let least = 9;
    for (const row of this.drawn) {
      const [x1, y1, x2, y2] = this.wayOf(row);
      const size = (x2 - x1) ** 2 + (y2 - y1) ** 2 || 1;
      const share = Math.min(Math.max(((x - x1) * (x2 - x1) + (y - y1) * (y2 - y1)) / size, 0), 1);
      const away = Math.hypot(x - x1 - share * (x2 - x1), y - y1 - share * (y2 - y1));
      if (away < least) [best, least] = [row, away];
    }
    return best;
  }

  step(direction) {
    const { rows, trace } = this;
    if (!rows.length) return;

    // A selection that the reader has left behind does not count.
    const isInView = this.selected !== null && trace.time[this.selected] >= this.from && trace.time[this.selected] <= this.until;
    const selected = isInView ? this.selected : null;
    let at = this.position(rows, selected === null ? this.from : trace.time[selected]);
    if (selected !== null) {
      while (rows[at] < selected) at++;
      at += direction > 0 && rows[at] !== selected ? 0 : direction;
    }
    this.picked(rows[Math.min(Math.max(at, 0), rows.length - 1)]);
  }

  listen() {
    const { canvas } = this;
    const pointers = new Map();
    let moved = 0;

    canvas.addEventListener("pointerdown", (event) => {
      canvas.setPointerCapture(event.pointerId);
      pointers.set(event.pointerId, event.offsetX);
      moved = 0;
    });
    canvas.addEventListener("pointermove", (event) => {
      if (!pointers.has(event.pointerId)) return;
      const before = [...pointers.values()];
      pointers.set(event.pointerId, event.offsetX);
      const after = [...pointers.values()];
      moved += Math.abs(after[0] - before[0]);
      if (after.length === 2) {
        this.zoom(Math.abs(before[1] - before[0]) / Math.max(Math.abs(after[1] - after[0]), 1), this.timeAt((after[0] + after[1]) / 2));
      } else {
        const shift = this.timeAt(before[0]) - this.timeAt(after[0]);
        this.show(this.from + shift, this.until + shift);
      }
    });
    canvas.addEventListener("pointerup", (event) => {
      pointers.delete(event.pointerId);
      if (moved > 4) return;
      const row = this.nearest(event.offsetX, event.offsetY);
      if (row !== null) this.picked(row);
    });
    canvas.addEventListener("pointercancel", (event) => pointers.delete(event.pointerId));

    canvas.addEventListener("wheel", (event) => {
      const isSideways = Math.abs(event.deltaX) > Math.abs(event.deltaY);
      if (!isSideways && !event.ctrlKey && !event.shiftKey && document.activeElement !== canvas) return; // the page scrolls
      event.preventDefault();
      if (isSideways) {
        const shift = this.timeAt(event.deltaX) - this.timeAt(0);
        this.show(this.from + shift, this.until + shift);
      } else if (event.deltaY !== 0) {
        this.zoom(event.deltaY > 0 ? 1.25 : 0.8, this.timeAt(event.offsetX));
      }
    }, { passive: false });

    canvas.addEventListener("keydown", (event) => {
      const part = (this.until - this.from) / 5;
      const actions = {
        ArrowLeft: () => this.show(this.from - part, this.until - part),
        ArrowRight: () => this.show(this.from + part, this.until + part),
        "+": () => this.zoom(0.6),
        "=": () => this.zoom(0.6),
        "-": () => this.zoom(1.6),
        Home: () => this.show(0, this.trace.end),
        n: () => this.step(1),
        p: () => this.step(-1),
      };
      if (!actions[event.key] || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      actions[event.key]();
    });

    new ResizeObserver(() => this.draw()).observe(canvas);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.draw());
  }

  /** The agents that a text such as `replica` or `client[0..2]` names. */
  agentsCalled(text) {
    const [, name, first, last] = text.match(/^(.*?)(?:\[(\d+)(?:\.\.(\d+))?\])?$/);
    const group = this.trace.groups.find((one) => one.name === name);
    const ranks = Array.from({ length: group?.count ?? 0 }, (_, rank) => rank);
    return ranks.filter((rank) => first === undefined || (rank >= Number(first) && rank <= Number(last ?? first))).map((rank) => group.first + rank);
  }

  /** The section with the diagram and its controls. */
  view() {
    const option = (kind) => h("option", { value: this.trace.names[kind] }, this.trace.names[kind].replaceAll("_", " "));
    const agents = h("input", {
      placeholder: `all, or ${this.trace.nameOf(0)}, …`,
      onchange: () => {
        const names = agents.value.split(",").map((name) => name.trim()).filter(Boolean);
        const unknown = names.find((name) => this.agentsCalled(name).length === 0);
        agents.setCustomValidity(unknown ? `There is no agent “${unknown}”` : "");
        if (agents.reportValidity()) this.choose({ agents: names.length ? new Set(names.flatMap((name) => this.agentsCalled(name))) : null, agentNames: names.join(", ") });
      },
    });

    const button = (label, title, act) => h("button", { type: "button", title, onclick: act }, label);
    const sample = this.sampleText();
    const diagram = h("div", {}, sample && h("p", { class: "note" }, sample),
      h("form", { class: "tools", onsubmit: (event) => event.preventDefault() },
        h("label", {}, "agents ", agents),
        h("label", {}, "messages ", h("select", { onchange: (event) => this.choose({ kind: event.target.value }) },
          h("option", { value: "" }, "all kinds"), this.kinds.map(option))),
        h("label", {}, h("input", { type: "checkbox", onchange: (event) => this.choose({ faults: event.target.checked }) }), " only lost, duplicated or from faulty agents"),
        h("span", { class: "buttons" },
          button("−", "Zoom out", () => this.zoom(1.6)), button("+", "Zoom in", () => this.zoom(0.6)),
          button("whole run", "Show the whole run", () => this.show(0, this.trace.end)),
          button("SVG", "Save the current view as SVG", () => save("space_time.svg", "image/svg+xml", this.onPaper().outerHTML)),
          button("CSV", "Save the messages in view as CSV", () => save("space_time.csv", "text/csv", csv(this.messageRows()))))),
      this.laneList, this.canvas, this.legend, this.status);
    return section(TITLE, printedAs(diagram, () => this.onPaper()));
  }
}
