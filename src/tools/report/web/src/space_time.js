// The space-time diagram of a run: a lane for each agent or set of agents, time to the right, and an arrow for each message. If there
// are too many messages in view, it shows their density instead.
import { h, save, section, svg } from "./dom.js";
import { agentStyle, downtimeBands, lanesOf } from "./lanes.js";
import { KINDS } from "./trace.js";
import { count, moment, timeTicks } from "./units.js";

const ARROWS_MAX = 3000; // drawn one by one
const TOP = 26;
const [LEFT, LEFT_OF_SHARED] = [96, 180];
/** The colours of explanations/space_time_svg.cpp, in the same order. Grey is last. */
const COLOURS = ["--c1", "--c2", "--c3", "--c4", "--c5", "--c6", "--c8", "--c9", "--c10", "--c11", "--c12", "--c7"];
const SIGNS = { fault: ["!", "--bad"], decision: ["◆", "--good"], stopped: ["■", "--bad"], restarted: ["▶", "--good"] };
const DROPPED = KINDS.indexOf("dropped");
/** The path of the sign for a lost message. */
const cross = (x, y) => `M${x} ${y}m-4 -4l8 8m0 -8l-8 8`;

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
    this.chosen = { agents: null, kind: "", faults: false, opened: new Set() };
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

  /** Shows only what is chosen: `agents` a set or null, `kind` a name or "", `faults` only what was lost or forged.
   * The agents of `opened` get finer lanes. */
  choose(chosen) {
    Object.assign(this.chosen, chosen);
    const { trace } = this;
    const { agents, kind, faults, opened } = this.chosen;
    const subject = kind ? trace.names.indexOf(kind) : -1;
    this.rows = trace.arrivals.filter((row) => {
      if (kind && trace.subject[row] !== subject) return false;
      if (faults && trace.kind[row] !== DROPPED && !trace.faulty.has(trace.peer[row]) && !trace.copy[row]) return false;
      return !agents || (agents.has(trace.agent[row]) && agents.has(trace.peer[row]));
    });

    this.arrange(Array.from({ length: trace.agents }, (_, agent) => agent).filter((agent) => !agents || agents.has(agent)), opened);
    this.marks = Uint32Array.from(trace.rowsOf((row) => this.lanes.has(trace.agent[row]) && this.markOf(row)));
    this.signs = Array.from(this.marks, (row) => SIGNS[this.markOf(row)]);
    this.seen = new Uint32Array(this.rows.length);

    this.height = TOP + 30 + Math.max(Math.min(this.shown.length * 34, 620), this.shown.length * 17, 120);
    this.canvas.style.height = `${this.height}px`;
    this.draw();
  }

  arrange(agents, opened) {
    this.shown = lanesOf(this.trace, agents, opened);
    /** By agent: the position of its lane. */
    this.lanes = new Map(this.shown.flatMap((lane, position) => lane.agents.map((agent) => [agent, position])));
    this.bands = downtimeBands(this.trace, this.shown);
    const shared = this.shown.filter((lane) => lane.agents.length > 1);
    this.left = shared.length ? LEFT_OF_SHARED : LEFT;

    const split = h("select", { onchange: () => this.choose({ opened: new Set(shared[split.value].agents) }) },
      h("option", { value: "" }, "choose a lane"), shared.map((lane, i) => h("option", { value: i }, lane.label)));
    this.laneList.replaceChildren(...[
      shared.length > 0 && `${count(agents.length)} agents in ${this.shown.length} lanes. `,
      shared.length > 0 && h("label", {}, "Split ", split, " "),
      opened.size > 0 && h("button", { type: "button", onclick: () => this.choose({ opened: new Set() }) }, "merge again"),
    ].filter(Boolean));
  }

  /** The kind of mark that a row gets on its agent's line: a fault, an outage or a decision. */
  markOf(row) {
    const kind = KINDS[this.trace.kind[row]];
    if (kind === "stopped" || kind === "restarted") return kind;
    if (kind !== "emitted") return "";
    const name = this.trace.subjectOf(row);
    if (name === "fault_injected") return "fault";
    return /^(decided|task_awarded|job_accepted|broadcast_delivered|bundle_agreed|leader_elected)$/.test(name) ? "decision" : "";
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

  paint() {
    const { canvas, trace } = this;
    const scale = devicePixelRatio || 1;
    this.width = canvas.clientWidth || 800;
    canvas.width = this.width * scale;
    canvas.height = this.height * scale;
    const pen = canvas.getContext("2d");
    pen.scale(scale, scale);

    const style = getComputedStyle(canvas);
    const colour = (name) => style.getPropertyValue(name).trim();
    this.paintFrame(pen, colour);
    const rows = this.inSight();
    this.drawn = rows.length <= ARROWS_MAX ? rows.slice() : [];

    pen.beginPath();
    pen.rect(this.left - 6, 0, this.width, this.height); // messages from before the view would cross the names
    pen.clip();
    pen.fillStyle = colour("--down");
    for (const shade of this.shades()) pen.fillRect(...shade);
    if (this.drawn.length) this.paintArrows(pen, colour);
    else this.paintDensity(pen, colour, rows);
    this.paintMarks(pen, colour);
    if (this.selected !== null) this.paintSelected(pen, colour);

    const shown = `${count(rows.length)} messages from ${moment(this.from)} to ${moment(this.until)}`;
    this.status.textContent = this.drawn.length || !rows.length ? shown : `${shown}, shown as density; zoom in to see single messages`;
  }

  paintFrame(pen, colour) {
    pen.font = "12px system-ui, sans-serif";
    pen.textBaseline = "middle";
    pen.textAlign = "right";
    pen.strokeStyle = colour("--line");
    for (const lane of this.shown) {
      const y = this.y(lane.agents[0]);
      pen.beginPath();
      pen.moveTo(this.left, y);
      pen.lineTo(this.width - 8, y);
      pen.stroke();
      pen.fillStyle = colour(agentStyle(lane.fault)[1]);
      pen.fillText(lane.label, this.left - 8, y, this.left - 10);
    }

    pen.textAlign = "center";
    pen.fillStyle = colour("--quiet");
    for (const [time, label] of timeTicks(this.from, this.until, this.width / 130)) {
      const x = this.x(time);
      pen.fillText(label, Math.min(x, this.width - pen.measureText(label).width / 2), this.height - 10);
      pen.fillRect(x, TOP - 8, 0.5, this.height - TOP - 12);
    }
  }

  paintArrows(pen, colour) {
    const { trace } = this;
    const colours = new Map(this.kinds.map((kind) => [kind, colour(this.colourOf(kind))]));
    for (const row of this.drawn) {
      const lost = trace.kind[row] === DROPPED;
      const [x1, y1, x2, y2] = this.wayOf(row);
      pen.strokeStyle = pen.fillStyle = lost ? colour("--bad") : colours.get(trace.subject[row]);
      pen.globalAlpha = this.drawn.length > 600 ? 0.6 : 0.9;
      pen.setLineDash(lost ? [4, 3] : []);
      pen.beginPath();
      pen.moveTo(x1, y1);
      pen.lineTo(x2, y2);
      pen.stroke();
      pen.setLineDash([]);
      if (lost) pen.stroke(new Path2D(cross(x2, y2)));
      else pen.fillRect(x2 - 2, y2 - 2, 4, 4);
    }
    pen.globalAlpha = 1;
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
  paintDensity(pen, colour, rows) {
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
    const colours = [colour("--c1"), colour("--bad")];
    for (let cell = 0; cell < counts.length; cell++) {
      if (!counts[cell]) continue;
      pen.fillStyle = colours[lost[cell] * 2 > counts[cell] ? 1 : 0];
      pen.globalAlpha = 0.2 + 0.8 * Math.sqrt(density(cell) / most);
      pen.fillRect(this.left + (cell % cells) * step, TOP + Math.floor(cell / cells) * room + room * 0.25, step, room * 0.5);
    }
    pen.globalAlpha = 1;
  }

  paintMarks(pen, colour) {
    const { trace, marks } = this;
    const last = new Map();
    const inks = { "--bad": colour("--bad"), "--good": colour("--good") };
    pen.textAlign = "center";
    for (let i = this.position(marks, this.from); i < marks.length && trace.time[marks[i]] <= this.until; i++) {
      const row = marks[i];
      const x = this.x(trace.time[row]);
      const [sign, ink] = this.signs[i];
      const place = this.lanes.get(trace.agent[row]) * 4 + "!◆■▶".indexOf(sign);
      if (x - last.get(place) < 6) continue;
      last.set(place, x);
      pen.fillStyle = inks[ink];
      pen.fillText(sign, x, this.y(trace.agent[row]) - 8);
    }
  }

  paintSelected(pen, colour) {
    const { trace, selected } = this;
    const rows = trace.arrival(selected) ? [selected] : trace.effects(selected).filter((row) => trace.arrival(row));
    pen.strokeStyle = colour("--ink");
    pen.lineWidth = 2.5;
    for (const row of rows) {
      if (!this.lanes.has(trace.agent[row]) || !this.lanes.has(trace.peer[row])) continue;
      const [x1, y1, x2, y2] = this.wayOf(row);
      pen.beginPath();
      pen.moveTo(x1, y1);
      pen.lineTo(x2, y2);
      pen.stroke();
    }

    pen.lineWidth = 1;
    if (!this.lanes.has(trace.agent[selected])) return;
    pen.beginPath();
    pen.arc(this.x(trace.time[selected]), this.y(trace.agent[selected]), 6, 0, 7);
    pen.stroke();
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
    const { rows, trace, selected } = this;
    if (!rows.length) return;
    let at = selected === null ? this.position(rows, this.from) : this.position(rows, trace.time[selected]);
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
      if (!event.ctrlKey && !event.shiftKey && document.activeElement !== canvas) return; // the page scrolls
      event.preventDefault();
      this.zoom(event.deltaY > 0 ? 1.25 : 0.8, this.timeAt(event.offsetX));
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

  /** The current view as the text of an SVG file. */
  toSvg() {
    const { trace } = this;
    const text = (x, y, words, more = {}) => svg("text", { x, y, ...more }, words);
    const lines = this.shown.map(({ agents: [agent], label }) => [
      svg("line", { x1: this.left, x2: this.width - 8, y1: this.y(agent), y2: this.y(agent), stroke: "#bbb" }),
      text(this.left - 8, this.y(agent) + 4, label, { "text-anchor": "end" }),
    ]);
    const shades = this.shades().map(([x, y, width, height]) => svg("rect", { class: "down", x, y, width, height, opacity: 0.2 }));

    const style = getComputedStyle(this.canvas);
    const arrows = this.drawn.map((row) => {
      const [x1, y1, x2, y2] = this.wayOf(row).map((value) => value.toFixed(1));
      const lost = trace.kind[row] === DROPPED;
      const stroke = style.getPropertyValue(lost ? "--bad" : this.colourOf(trace.subject[row])).trim();
      return [svg("line", { x1, y1, x2, y2, stroke, "stroke-dasharray": lost ? "4 3" : null },
        svg("title", {}, `${moment(trace.time[row])}: ${trace.describe(row)}`)), lost && svg("path", { d: cross(x2, y2), stroke })];
    });

    const axis = timeTicks(this.from, this.until, this.width / 130).map(([time, label]) =>
      text(this.x(time), this.height - 8, label, { "text-anchor": "middle", fill: "#555" }));
    return svg("svg", { xmlns: "http://www.w3.org/2000/svg", viewBox: `0 0 ${this.width} ${this.height}`, "font-family": "sans-serif", "font-size": 12 },
      svg("rect", { width: "100%", height: "100%", fill: "white" }), shades, lines, arrows, axis).outerHTML;
  }

  /** Parses a text such as `replica, client[0..2]` into a set of agents; null means all. */
  agentsCalled(text) {
    if (!text.trim()) return null;
    const chosen = new Set();
    for (const part of text.split(",")) {
      const [, name, first, last] = part.trim().match(/^(.*?)(?:\[(\d+)(?:\.\.(\d+))?\])?$/) || [];
      for (const group of this.trace.groups) {
        if (group.name !== name) continue;
        const from = first === undefined ? 0 : Number(first);
        const until = first === undefined ? group.count - 1 : Number(last ?? first);
        for (let i = from; i <= Math.min(until, group.count - 1); i++) chosen.add(group.first + i);
      }
    }
    return chosen;
  }

  /** The section with the diagram and its controls. */
  view(share) {
    const option = (kind) => h("option", { value: this.trace.names[kind] }, this.trace.names[kind].replaceAll("_", " "));
    const agents = h("input", {
      placeholder: `all, or ${this.trace.nameOf(0)}, …`,
      onchange: () => {
        const set = this.agentsCalled(agents.value);
        agents.setCustomValidity(set && !set.size ? "There is no such agent" : "");
        if (agents.reportValidity()) this.choose({ agents: set });
      },
    });

    const button = (label, title, act) => h("button", { type: "button", title, onclick: act }, label);
    const legend = this.kinds.slice(0, COLOURS.length).map((kind, i) => h("span", { class: "key" },
      h("i", { style: `background: var(${COLOURS[i]})` }),
      i === COLOURS.length - 1 && this.kinds.length > COLOURS.length ? "others" : this.trace.names[kind].replaceAll("_", " ")));
    const faults = [...new Set([...this.trace.faulty, ...this.trace.down.keys()].map((agent) => this.trace.troubleOf(agent)))].sort().map((fault) => {
      const [sign, ink] = agentStyle(fault);
      return h("span", { class: "class", style: `color: var(${ink})` }, sign + fault);
    });

    return section(
      "Space-time diagram",
      share > 1 && h("p", { class: "note" }, `The trace is too large to show in full. The diagram has 1 in ${share} messages, each with all its arrivals.`),
      h("form", { class: "tools", onsubmit: (event) => event.preventDefault() },
        h("label", {}, "agents ", agents),
        h("label", {}, "messages ", h("select", { onchange: (event) => this.choose({ kind: event.target.value }) },
          h("option", { value: "" }, "all kinds"), this.kinds.map(option))),
        h("label", {}, h("input", { type: "checkbox", onchange: (event) => this.choose({ faults: event.target.checked }) }), " only lost, duplicated or from faulty agents"),
        h("span", { class: "buttons" },
          button("−", "Zoom out", () => this.zoom(1.6)), button("+", "Zoom in", () => this.zoom(0.6)),
          button("whole run", "Show the whole run", () => this.show(0, this.trace.end)),
          button("SVG", "Save the current view as SVG", () => save("space_time.svg", "image/svg+xml", this.toSvg())))),
      this.laneList,
      this.canvas,
      h("p", { class: "legend" }, legend, h("span", {}, "◆ decision"), this.trace.leaders.size > 0 && h("span", {}, "★ leader"),
        this.trace.down.size > 0 && h("span", { class: "down" }, h("i"), "down"), h("span", { class: "bad" }, "! fault  ■ host down  × lost"), faults),
      this.status,
    );
  }
}
