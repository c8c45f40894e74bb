// The section for agents with positions: a map at a chosen time, and the connectivity over time.
import { curve } from "./curve.js";
import { h, section, svg } from "./dom.js";
import { figure } from "./figure.js";
import { inSeconds, seconds, timeAxis } from "./plots.js";
import { COLOURS } from "./route_map.js";
import { savedDrawing, sentences } from "./saved_drawing.js";
import { count, counted, duration, rounded, tickLabel, ticks } from "./units.js";

const [SIZE, MARGIN, STEPS] = [640, 48, 1000];
/** Above these numbers of agents, the map shows only the latest part of each track, and no links. */
const [WHOLE_TRACKS_MAX, LINKED_AGENTS_MAX] = [20, 3000];
const LINKS_MAX = 20000;

function placeAt(track, time) {
  const next = track.findIndex(([at]) => at > time);
  if (next < 0) return track.at(-1).slice(1);
  const [from, to] = [track[next - 1], track[next]];
  return [1, 2].map((axis) => from[axis] + ((to[axis] - from[axis]) * (time - from[0])) / (to[0] - from[0]));
}

/** The pairs of places whose agents hear each other; null if there are too many. */
function linksAmong(agents, places) {
  if (agents.length > LINKED_AGENTS_MAX) return null;
  const links = [];
  for (let a = 0; a < agents.length && links.length <= LINKS_MAX; a++) {
    for (let b = 0; b < a; b++) {
      const squared = (places[a][0] - places[b][0]) ** 2 + (places[a][1] - places[b][1]) ** 2;
      if (squared <= Math.min(agents[a].range, agents[b].range) ** 2) links.push([places[a], places[b]]);
    }
  }
  return links.length > LINKS_MAX ? null : links;
}

/** An empty drawing with axes of equal scale around the places, and the function that gives a place's pixel. */
function frameAround(places) {
  const [low, high] = [Math.min, Math.max].map((pick) => [0, 1].map((axis) => places.reduce((best, place) => pick(best, place[axis]), places[0][axis])));
  const scale = SIZE / (Math.max(high[0] - low[0], high[1] - low[1]) || 1);
  const [width, height] = [0, 1].map((axis) => (high[axis] - low[axis]) * scale + 2 * MARGIN);
  const pixel = ([x, y]) => [1.5 * MARGIN + (x - low[0]) * scale, height - MARGIN - (y - low[1]) * scale].map((value) => +value.toFixed(1));

  const labels = (axis, position) => ((high[axis] - low[axis]) * scale > 2 * MARGIN ? ticks(low[axis], high[axis], 5) : [low[axis]])
    .map((value) => svg("text", { fill: "#555", ...position(pixel([value, value])[axis]) }, tickLabel(value)));
  const drawing = svg("svg", { xmlns: "http://www.w3.org/2000/svg", viewBox: `0 0 ${SIZE + 2 * MARGIN} ${height}`, role: "img", "aria-label": "Agents, tracks, links and tasks", "font-family": "sans-serif", "font-size": 11 },
    svg("rect", { width, height, fill: "#fff" }),
    labels(0, (x) => ({ x, y: height - MARGIN / 2, "text-anchor": "middle" })),
    labels(1, (y) => ({ x: 1.2 * MARGIN, y: y + 4, "text-anchor": "end" })));
  return { drawing, pixel };
}

function trackMap({ agents, tasks, end_ns }) {
  const { drawing, pixel } = frameAround([...agents.flatMap(({ track }) => track.map(([, x, y]) => [x, y])), ...tasks.map(({ x, y }) => [x, y])]);
  const changes = [...agents.map(({ track }) => track.at(-1)[0]), ...tasks.map((task) => task.done_ns ?? task.marked_ns)];
  const end = changes.reduce((a, b) => Math.max(a, b)) || end_ns;
  const trail = agents.length > WHOLE_TRACKS_MAX ? end / 50 : end;

  const [scene, status] = [drawing.appendChild(svg("g")), h("span", { role: "status" })];
  const line = (places) => `M${places.map(pixel).join("L")}`;
  const show = (time) => {
    const places = agents.map(({ track }) => placeAt(track, time));
    const links = agents[0].range ? linksAmong(agents, places) : [];
    const known = tasks.filter((task) => task.marked_ns <= time);
    const isDone = (task) => (task.done_ns ?? Infinity) <= time;
    const since = Math.max(time - trail, 0);
    scene.replaceChildren(svg("g", {},
      svg("path", { d: (links ?? []).map(line).join(""), stroke: "#aaa", "stroke-dasharray": "3 2" }),
      known.map((task) => svg("path", { d: `M${pixel([task.x, task.y])}m-3,-3h6v6h-6z`, fill: isDone(task) ? "#333" : "#fff", stroke: "#333" }, svg("title", {}, task.name))),
      agents.map(({ agent, track }, i) => {
        const passed = track.filter(([at]) => at > since && at <= time).map(([, x, y]) => [x, y]);
        const [[cx, cy], colour] = [pixel(places[i]), COLOURS[i % COLOURS.length]];
        return svg("g", {}, svg("title", {}, agent),
          svg("path", { d: line([placeAt(track, since), ...passed, places[i]]), fill: "none", stroke: colour, "stroke-width": 1.4 }),
          svg("circle", { cx, cy, r: trail < end ? 3 : 6, fill: colour }));
      })));
    status.textContent = [`at ${duration(time)}`, agents[0].range && (links ? counted(links.length, "link") : "too many links to draw"),
      tasks.length && `${count(known.filter(isDone).length)} of ${counted(known.length, "task")} done`].filter(Boolean).join(" · ");
  };

  const slider = h("input", { type: "range", min: 0, max: STEPS, value: STEPS, oninput: () => show(end * (slider.value / STEPS)) });
  show(end);

  const rows = () => [["agent", "time_ns", "x", "y", "task", "done_ns"],
    ...agents.flatMap(({ agent, track }) => track.map((point) => [agent, ...point, null, null])),
    ...tasks.map((task) => [null, task.marked_ns, task.x, task.y, task.name, task.done_ns])];
  const keys = [`Circles are agents, with their tracks${trail < end ? ` of the last ${duration(trail)}` : ""}.`,
    agents[0].range && "Dashed lines join agents that are in range of each other.", tasks.length > 0 && "Squares are tasks, filled when done."].filter(Boolean);
  return figure("Map", { drawing: () => savedDrawing(`Map ${status.textContent}`, drawing, sentences(keys)), rows },
    h("div", { class: "tools" }, h("label", {}, "time ", slider), status),
    h("div", { class: "picture tracks" }, drawing),
    h("p", { class: "quiet" }, keys.join(" ")));
}

/** `map` is the content of movement.json, or the reason why the page lacks it. */
export function movement({ period_ns, distance, transmissions, copies, samples }, map, faults) {
  return section("Movement",
    h("p", {}, `Distance in ${duration(period_ns)}: ${rounded(distance.total, 6)} in total, and at most ${rounded(distance.max, 6)} for one agent. Transmissions: ${count(transmissions)}. Copies: ${count(copies)}.`),
    typeof map === "string" ? h("p", { class: "note" }, `The map is left out, because movement.json ${map}.`) : trackMap(map),
    samples?.length > 1 && h("div", { class: "figures" }, curve({
      title: "Connected pairs",
      x: timeAxis(samples.map((sample) => seconds(sample.time_ns))),
      y: "pairs [%]",
      lines: [{ name: "connected by a path (sampled)", values: samples.map((sample) => 100 * sample.connected_pairs) }],
      faults: inSeconds(faults),
    })));
}
