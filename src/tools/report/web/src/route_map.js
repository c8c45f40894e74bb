// A map of the tasks with the route of each agent.
import { h, svg } from "./dom.js";
import { figure } from "./figure.js";
import { savedDrawing, sentences } from "./saved_drawing.js";

export const COLOURS = ["#0072b2", "#c25400", "#008a65", "#b35c90", "#a87400", "#2a93cc", "#777"];

export function routeMap(trace) {
  const journeys = new Map();
  const routes = new Map();
  trace.eachSaid(["bundles_begun"], (row, said) => said.worth.journey && journeys.set(trace.agent[row], said.worth.journey));
  trace.eachSaid(["bundle_agreed"], (row, said) => routes.set(trace.agent[row], said.tasks));
  if (!journeys.size) return null;

  const size = 440;
  const at = (place) => [20 + (place.x / 1e6) * (size - 40), size - 20 - (place.y / 1e6) * (size - 40)];
  const places = journeys.values().next().value.places;
  const taken = new Map();
  for (const [agent, tasks] of routes) for (const task of tasks) taken.set(task, [...(taken.get(task) || []), agent]);

  const drawing = svg("svg", { xmlns: "http://www.w3.org/2000/svg", viewBox: `0 0 ${size} ${size}`, role: "img", "aria-label": "Tasks on the map, with the routes of agents", "font-family": "sans-serif", "font-size": 11 },
    [...routes].map(([agent, tasks], i) => {
      const { home, shuttle } = journeys.get(agent);
      const stops = tasks.map((task) => places[task - 1]);
      const way = shuttle ? stops.flatMap((stop) => [home, stop]) : [home, ...stops];
      const stroke = COLOURS[i % COLOURS.length];
      return [
        svg("polyline", { points: way.map((place) => at(place).map((value) => value.toFixed(1)).join(",")).join(" "), fill: "none", stroke, "stroke-width": 1.6 }),
        svg("rect", { x: at(home)[0] - 5, y: at(home)[1] - 5, width: 10, height: 10, fill: stroke }, svg("title", {}, `home of ${trace.nameOf(agent)}`)),
      ];
    }),
    places.map((place, i) => {
      const [x, y] = at(place);
      const holders = taken.get(i + 1) || [];
      const fill = holders.length > 1 ? "#b3261e" : holders.length ? "#333" : "#fff";
      return [svg("circle", { cx: x, cy: y, r: 4, fill, stroke: "#333" },
        svg("title", {}, `task ${i + 1}: ${holders.map((agent) => trace.nameOf(agent)).join(" and ") || "unassigned"}`)),
      svg("text", { x: x + 6, y: y - 5 }, String(i + 1))];
    }));

  const rows = () => [["task", "x", "y", "assigned to"], ...places.map((place, i) =>
    [i + 1, place.x / 1e6, place.y / 1e6, (taken.get(i + 1) || []).map((agent) => trace.nameOf(agent)).join(" and ")])];
  const keys = ["Squares are the agents' homes.", "Red tasks are assigned more than once, and white tasks are unassigned."];
  return figure("Routes", { drawing: () => savedDrawing("Routes", drawing, sentences(keys)), rows },
    h("p", { class: "quiet" }, keys.join(" ")),
    h("div", { class: "picture map" }, drawing));
}
