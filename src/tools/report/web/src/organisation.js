// An organisation as a tree, at any moment of the run.
import { h, isNarrow, svg } from "./dom.js";
import { figure } from "./figure.js";
import { savedDrawing, sentences } from "./saved_drawing.js";
import { BENIGN, NOBODY } from "./trace.js";
import { counted, moment } from "./units.js";

/** Returns a map from each member to its manager at a moment. `joined` are { time, member, manager }, in order. */
export function membersAt(joined, left, time) {
  const members = new Map();
  const events = [...joined, ...left].sort((a, b) => a.time - b.time);
  for (const event of events) {
    if (event.time > time) break;
    if (event.manager === undefined) members.delete(event.member);
    else members.set(event.member, event.manager);
  }
  return members;
}

const LEAVES_MAX = 40;
const LABEL_BOTTOM = 27; // below the centre of a member; its edges start there, so that they cross no label
const [LEVEL_HEIGHT, LEVEL_LABEL_WIDTH] = [64, 100];
const BOX_KEY = "A box counts the members of its level that are not drawn singly.";

/** The members `top`, their subordinates, and so on. */
function levelsFrom(top, reports) {
  const levels = [];
  for (let level = top; level.length; level = level.flatMap((member) => reports.get(member) ?? [])) levels.push(level);
  return levels;
}

/** Folds a wide tree: the subordinates that are drawn of each member, and the levels of the others below it. */
function fold(roots, reports, notable) {
  const kept = new Set(notable); // and their managers
  for (const member of levelsFrom(roots, reports).flat().reverse()) if (reports.get(member)?.some((one) => kept.has(one))) kept.add(member);

  const drawn = new Map();
  let leaves = roots.length;
  for (let level = roots, whole = true; level.length; level = level.flatMap((member) => drawn.get(member))) {
    const added = level.reduce((sum, member) => sum + Math.max((reports.get(member)?.length ?? 0) - 1, 0), 0);
    whole &&= (leaves += added) <= LEAVES_MAX;
    for (const member of level) drawn.set(member, (reports.get(member) ?? []).filter((one) => whole || kept.has(one)));
  }

  const hidden = (member) => levelsFrom((reports.get(member) ?? []).filter((one) => !drawn.has(one)), reports);
  return { drawn, hidden };
}

/** A box for each of the folded `levels`, in a column at `x` below their manager. */
function drawBoxes(levels, [managerX, managerY], x, room, off) {
  const width = Math.min(room - 2, 110);
  return levels.map((level, i) => {
    const y = managerY + (i + 1) * LEVEL_HEIGHT;
    const down = level.filter((member) => off.has(member)).length;
    const text = (dy, words, more) => svg("text", { x, y: y + dy, "text-anchor": "middle", "font-size": width < 50 ? 9 : 11, ...more }, words);
    return [
      svg("line", { x1: i ? x : managerX, y1: y - LEVEL_HEIGHT + LABEL_BOTTOM, x2: x, y2: y - 10, stroke: "#999", "stroke-width": 3 }),
      svg("rect", { x: x - width / 2, y: y - 10, width, height: 20, rx: 4, fill: "#0072b2", "fill-opacity": 0.2, stroke: "#0072b2" }),
      text(4, width < 100 ? String(level.length) : counted(level.length, "member"), { class: "folded" }),
      down > 0 && text(22, width < 50 ? `${down} ○` : `${down} down`),
    ];
  });
}

function drawTree(trace, members, off) {
  const reports = new Map();
  for (const [member, manager] of members) reports.set(manager, [...(reports.get(manager) || []), member]);
  const roots = [...members.keys()].filter((member) => members.get(member) === NOBODY || !members.has(members.get(member)));

  const places = new Map();
  let next = 0;
  const notable = [...members.keys()].filter((member) => trace.troubleOf(member)).slice(0, LEAVES_MAX / 2);
  const folded = fold(roots, reports, notable);
  const boxes = [];
  const place = (member, level) => {
    const below = folded.drawn.get(member).map((one) => place(one, level + 1));
    const hidden = folded.hidden(member);
    if (hidden.length) {
      boxes.push({ member, hidden, column: next });
      below.push(next++);
    }
    const x = below.length ? (below[0] + below[below.length - 1]) / 2 : next++;
    places.set(member, [x, level]);
    return x;
  };
  for (const root of roots) place(root, 0);

  const step = Math.max(25, Math.min(120, (isNarrow() ? 300 : 1000) / Math.max(next, 1)));
  const levels = levelsFrom(roots, reports);
  const [width, height] = [Math.max(LEVEL_LABEL_WIDTH + next * step + 20, 300), levels.length * LEVEL_HEIGHT + 10];
  const [across, down] = [(column) => LEVEL_LABEL_WIDTH + (column + 0.5) * step, (level) => level * LEVEL_HEIGHT + 26];
  const at = (member) => [across(places.get(member)[0]), down(places.get(member)[1])];
  const drawn = [...places.keys()];

  return svg("svg", { xmlns: "http://www.w3.org/2000/svg", viewBox: `0 0 ${width} ${height}`, width, height, role: "img", "font-family": "sans-serif", "font-size": 11,
    "aria-label": `${members.size} members below ${roots.map((root) => trace.nameOf(root)).join(", ")}` },
    levels.map((level, i) => [
      svg("text", { x: 4, y: down(i) - 2, "font-weight": "bold" }, i ? `level ${i}` : "root"),
      svg("text", { x: 4, y: down(i) + 12, class: "level" }, counted(level.length, "member"))]),
    boxes.map(({ member, hidden, column }) => drawBoxes(hidden, at(member), across(column), step, off)),
    drawn.filter((member) => places.has(members.get(member))).map((member) => {
      const [[x1, y1], [x2, y2]] = [at(members.get(member)), at(member)];
      return svg("line", { x1, y1: y1 + LABEL_BOTTOM, x2, y2, stroke: "#999" });
    }),
    drawn.map((member) => {
      const [x, y] = at(member);
      const fault = trace.faultOf(member);
      const colour = fault && fault !== BENIGN ? "#b3261e" : fault || off.has(member) ? "#a87400" : "#0072b2";
      return [
        svg("circle", { cx: x, cy: y, r: 8, fill: off.has(member) ? "#fff" : colour, stroke: colour, "stroke-width": 2 },
          svg("title", {}, [trace.nameOf(member), fault, off.has(member) && "down"].filter(Boolean).join(", "))),
        svg("text", { x, y: y + 22, "text-anchor": "middle" }, step < 80 ? String(trace.nameOf(member).match(/\d+/g).pop()) : trace.nameOf(member)),
      ];
    }));
}

export function organisation(trace) {
  const joined = [];
  const left = [];
  trace.eachSaid(["member_joined"], (row, said) => joined.push({ time: trace.time[row], member: trace.agent[row], manager: said.manager }));
  trace.eachSaid(["place_left"], (row) => left.push({ time: trace.time[row], member: trace.agent[row] }));
  if (!joined.length) return null;

  const downtimes = [...trace.down].flatMap(([agent, periods]) => periods.map(([from, until]) => ({ agent, from, until })));
  const times = [...[...joined, ...left].map((one) => one.time), ...downtimes.flatMap(({ from, until }) => [from, until])];
  const changes = [...new Set(times)].filter((time) => time >= joined[0].time && time <= trace.end).sort((a, b) => a - b);

  const holder = h("div", { class: "picture tree whole", tabindex: 0, role: "region", "aria-label": "organisation" });
  const status = h("output", {});
  let members;
  const show = (time) => {
    const off = new Set(downtimes.filter(({ from, until }) => from <= time && time < until).map(({ agent }) => agent));
    members = membersAt(joined, left, time);
    holder.replaceChildren(drawTree(trace, members, off));
    status.textContent = `at ${moment(time)}`;
  };
  const slider = h("input", { type: "range", min: 0, max: changes.length - 1, value: changes.length - 1, oninput: () => show(changes[slider.value]) });
  show(changes[changes.length - 1]);

  const rows = () => [["member", "reports to"], ...[...members].map((pair) => pair.map((agent) => trace.nameOf(agent)))];
  const saved = () => savedDrawing(`Reporting structure ${status.textContent}`, holder.firstChild, sentences([
    `Red members are ${trace.byzantine ? "Byzantine" : "faulty"}, amber ones have a benign fault, and hollow ones are down.`,
    members.size > LEAVES_MAX && BOX_KEY]));
  return figure("Reporting structure", { drawing: saved, rows },
    h("div", { class: "tools" }, h("label", {}, "step through changes ", slider), status,
      h("span", { class: "bad" }, `red: ${trace.byzantine ? "Byzantine" : "faulty"}`), h("span", { class: "warn" }, "amber: benign fault; hollow: down"),
      members.size > LEAVES_MAX && h("span", {}, BOX_KEY)),
    holder);
}
