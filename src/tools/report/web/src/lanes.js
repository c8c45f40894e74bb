// The lanes of a chart. With many agents, those without a special part share lanes.
import { BENIGN } from "./trace.js";

const SINGLE_LANES_MAX = 32; // up to so many agents, each has a lane
const SHARED_LANES = 12;
const SMALL_GROUP = 3;
const [LEADERS_MAX, FAULTY_MAX, MENTIONED_MAX] = [6, 8, 8];

/** The sign before an agent's name, and its colour. */
export const agentStyle = (fault) => (!fault ? ["", "--ink"] : fault === BENIGN ? ["○ ", "--warn"] : ["⚠ ", "--bad"]);

function groupBy(items, keyOf) {
  const groups = new Map();
  for (const item of items) groups.get(keyOf(item))?.push(item) ?? groups.set(keyOf(item), [item]);
  return [...groups.values()];
}

/** Leaders, agents that the explanation mentions, and the members of small groups and of small fault classes. */
function prominent(trace, agents) {
  const shown = new Set(agents);
  const few = (groups, most) => groups.filter((members) => members.length <= most).flat();
  const leaders = [...trace.leaders].filter((agent) => shown.has(agent));
  return new Set([
    ...leaders.slice(0, LEADERS_MAX - 1), ...leaders.slice(-1),
    ...trace.mentioned.filter((agent) => shown.has(agent)).slice(0, MENTIONED_MAX),
    ...few(groupBy(agents, (agent) => trace.groupOf(agent)), SMALL_GROUP),
    ...few(groupBy(agents.filter((agent) => trace.troubleOf(agent)), (agent) => trace.troubleOf(agent)), FAULTY_MAX),
  ]);
}

function laneOf(trace, agents) {
  const [first, last] = [agents[0], agents[agents.length - 1]];
  const fault = trace.troubleOf(first);
  const group = trace.groupOf(first);
  const range = `${group.name}[${first - group.first}..${last - group.first}]`;
  const name = agents.length === 1 ? trace.nameOf(first) : agents.length === last - first + 1 ? range : `${agents.length} of ${range}`;
  const leader = agents.length === 1 && trace.leaders.has(first);
  return { agents, fault, name, label: `${leader ? "★ " : ""}${agentStyle(fault)[0]}${name}` };
}

/** Splits agents into about `count` lanes, each of one group and one fault class. */
function shared(trace, agents, count) {
  const size = Math.ceil(agents.length / count);
  return groupBy(agents, (agent) => `${trace.groupOf(agent).name} ${trace.troubleOf(agent)}`).flatMap((alike) => {
    const parts = Math.ceil(alike.length / size);
    return Array.from({ length: parts }, (_, i) => alike.slice(Math.floor((i * alike.length) / parts), Math.floor(((i + 1) * alike.length) / parts)));
  });
}

/** Lanes { agents, fault, name, label } for ascending agents. Those of the set `opened` are split more finely. */
export function lanesOf(trace, agents, opened = new Set()) {
  if (agents.length <= SINGLE_LANES_MAX) return agents.map((agent) => laneOf(trace, [agent]));

  const single = prominent(trace, agents);
  const others = agents.filter((agent) => !single.has(agent));
  const parts = [
    ...[...single].map((agent) => [agent]),
    ...shared(trace, others.filter((agent) => opened.has(agent)), SHARED_LANES),
    ...shared(trace, others.filter((agent) => !opened.has(agent)), opened.size ? SHARED_LANES / 2 : SHARED_LANES),
  ];

  const rank = (part) => (single.has(part[0]) ? 0 : opened.has(part[0]) ? 1 : trace.troubleOf(part[0]) ? 2 : 3);
  parts.sort((a, b) => trace.groupOf(a[0]).first - trace.groupOf(b[0]).first || rank(a) - rank(b) || a[0] - b[0]);
  return parts.map((part) => laneOf(trace, part));
}

/** Where lanes are shaded: { lane, from, until, top, bottom }, the last two as shares of the lane's height. */
export function downtimeBands(trace, lanes) {
  return lanes.flatMap((lane, position) => {
    const bands = [];
    const last = new Map(); // neighbours that are down together share a band
    lane.agents.forEach((agent, i) => {
      const [top, bottom] = [i / lane.agents.length, (i + 1) / lane.agents.length];
      for (const [from, until] of trace.down.get(agent) ?? []) {
        const above = last.get(`${from} ${until}`);
        if (above?.bottom === top) above.bottom = bottom;
        else last.set(`${from} ${until}`, bands[bands.push({ lane: position, from, until, top, bottom }) - 1]);
      }
    });
    return bands;
  });
}
