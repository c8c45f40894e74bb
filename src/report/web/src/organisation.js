// An organisation as a tree, at any moment of the run.
import { h, svg } from "./dom.js";
import { figure } from "./figure.js";
import { savedDrawing, sentences } from "./saved_drawing.js";
import { BENIGN, NOBODY } from "./trace.js";
import { moment } from "./units.js";

/** Who reported to whom at a moment: a map from member to manager. `joined` are { time, member, manager }, in order. */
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

/** Folds a wide tree: the subordinates that are drawn of each member, and how many others are below it. */
function fold(roots, reports, notable) {
  const sizes = new Map();
  const kept = new Set(); // notable members and their managers
  const measure = (member) => {
    const below = reports.get(member) ?? [];
    sizes.set(member, below.reduce((sum, one) => sum + 1 + measure(one), 0));
    if (notable.has(member) || below.some((one) => kept.has(one))) kept.add(member);
    return sizes.get(member);
  };
  roots.forEach(measure);
  const drawn = new Map();
  let leaves = roots.length;
  for (let level = roots, whole = true; level.length; level = level.flatMap((member) => drawn.get(member))) {
    const added = level.reduce((sum, member) => sum + Math.max((reports.get(member)?.length ?? 0) - 1, 0), 0);
    whole &&= (leaves += added) <= LEAVES_MAX;
    for (const member of level) drawn.set(member, (reports.get(member) ?? []).filter((one) => whole || kept.has(one)));
  }
  const hidden = (member) => drawn.get(member).reduce((rest, one) => rest - 1 - sizes.get(one), sizes.get(member));
  return { drawn, hidden };
}

function drawTree(trace, members, off) {
  const reports = new Map();
  for (const [member, manager] of members) reports.set(manager, [...(reports.get(manager) || []), member]);
  const roots = [...members.keys()].filter((member) => members.get(member) === NOBODY || !members.has(members.get(member)));
  const places = new Map();
  let next = 0;
  const notable = [...members.keys()].filter((member) => trace.troubleOf(member)).slice(0, LEAVES_MAX / 2);
  const folded = fold(roots, reports, new Set(notable));
  const place = (member, level) => {
    const below = folded.drawn.get(member).map((one) => place(one, level + 1));
    const x = below.length ? (below[0] + below[below.length - 1]) / 2 : next++;
    places.set(member, [x, level]);
    return x;
  };
  for (const root of roots) place(root, 0);
  const step = Math.max(26, Math.min(120, 1060 / Math.max(next, 1)));
  const levels = Math.max(0, ...[...places.values()].map(([, level]) => level)) + 1;
  const [width, height] = [Math.max(next * step + 40, 300), levels * 64 + 20];
  const at = (member) => [places.get(member)[0] * step + step / 2 + 20, places.get(member)[1] * 64 + 26];
  const drawn = [...places.keys()];
  return svg("svg", { xmlns: "http://www.w3.org/2000/svg", viewBox: `0 0 ${width} ${height}`, width, height, role: "img", "font-family": "sans-serif", "font-size": 11,
    "aria-label": `${members.size} members below ${roots.map((root) => trace.nameOf(root)).join(", ")}` },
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
        folded.hidden(member) > 0 && svg("text", { x, y: y + 35, "text-anchor": "middle", "font-size": 9 }, `+${folded.hidden(member)}`),
      ];
    }));
}

export function organisation(trace) {
  const joined = [];
  const left = [];
  trace.eachSaid(["member_joined"], (row, said) => joined.push({ time: trace.time[row], member: trace.agent[row], manager: said.manager }));
  trace.eachSaid(["place_left"], (row) => left.push({ time: trace.time[row], member: trace.agent[row] }));
  if (!joined.length) return null;
  const outages = [];
  for (const row of trace.rowsOf((one) => trace.is(one, "stopped") || trace.is(one, "restarted")))
    outages.push([trace.time[row], trace.agent[row], trace.is(row, "stopped")]);
  trace.eachSaid(["fault_injected"], (row, said) => {
    if (/^crashed/.test(said.what)) outages.push([trace.time[row], trace.agent[row], true]);
    if (/^recovered/.test(said.what)) outages.push([trace.time[row], trace.agent[row], false]);
  });
  const changes = [...new Set([...joined, ...left].map((one) => one.time).concat(outages.map(([time]) => time)))].sort((a, b) => a - b);
  const holder = h("div", { class: "picture tree", tabindex: 0, role: "region", "aria-label": "organisation" });
  const status = h("output", {});
  let members;
  const show = (time) => {
    const off = new Set();
    for (const [when, agent, stopped] of outages) if (when <= time) stopped ? off.add(agent) : off.delete(agent);
    members = membersAt(joined, left, time);
    holder.replaceChildren(drawTree(trace, members, off));
    status.textContent = `at ${moment(time)}`;
  };
  const slider = h("input", { type: "range", min: 0, max: changes.length - 1, value: changes.length - 1, oninput: () => show(changes[slider.value]) });
  show(changes[changes.length - 1]);
  const rows = () => [["member", "reports to"], ...[...members].map((pair) => pair.map((agent) => trace.nameOf(agent)))];
  const saved = () => savedDrawing(`Reporting structure ${status.textContent}`, holder.firstChild, sentences([
    `Red members are ${trace.byzantine ? "Byzantine" : "faulty"}, amber ones have a benign fault, and hollow ones are down.`,
    members.size > LEAVES_MAX && "+n counts the subordinates that are not drawn."]));
  return figure("Reporting structure", { drawing: saved, rows },
    h("div", { class: "tools" }, h("label", {}, "step through changes ", slider), status,
      h("span", { class: "bad" }, `red: ${trace.byzantine ? "Byzantine" : "faulty"}`), h("span", { class: "warn" }, "amber: benign fault; hollow: down"),
      members.size > LEAVES_MAX && h("span", {}, "+n: subordinates that are not drawn")),
    holder);
}
