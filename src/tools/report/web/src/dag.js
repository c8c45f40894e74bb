// The blocks of a DAG protocol: a column for each round and a row for each author.
import { h, svg } from "./dom.js";
import { figure } from "./figure.js";
import { whole } from "./plots.js";
import { savedDrawing, sentences } from "./saved_drawing.js";
import { count, moment } from "./units.js";

const RECORDS = ["dag_block_made", "dag_leader_decided", "dag_equivocation_seen"];
const ROUNDS_MAX = 24;
const AUTHORS_MAX = 20;
/** With more authors, only the references to leaders are drawn. */
const ALL_EDGES_MAX = 10;
const [LEFT, TOP, COLUMN, ROW] = [120, 28, 40, 32];
const [BLUE, GREEN, AMBER, RED, GREY] = ["#0072b2", "#008a65", "#a87400", "#b3261e", "#888"];

/** Returns for each group its last round, and a cell for each round and rank that has a block or a leader. */
function dagsOf(trace) {
  const dags = new Map();
  const cell = (agent, round) => {
    const group = trace.groupOf(agent);
    if (!dags.has(group)) dags.set(group, { group, rounds: 0, cells: new Map() });
    const dag = dags.get(group);
    const key = `${round} ${agent - group.first}`;
    dag.rounds = Math.max(dag.rounds, round);
    if (!dag.cells.has(key)) dag.cells.set(key, { round, agent, blocks: new Map(), decisions: new Set(), seenTwice: false });
    return dag.cells.get(key);
  };

  trace.eachSaid(RECORDS, (row, said) => {
    const { blocks } = trace.subjectOf(row) === RECORDS[0] ? cell(trace.agent[row], said.round) : {};
    if (blocks && !blocks.has(said.digest)) blocks.set(said.digest, { ...said, time: trace.time[row] });
    if (blocks || trace.byzantine?.has(trace.agent[row])) return;
    if (said.leader === undefined) cell(said.author, said.round).seenTwice = true;
    else cell(said.leader, said.round).decisions.add(`${said.committed ? "committed" : "skipped"} ${said.direct ? "directly" : "indirectly"}`);
  });
  return [...dags.values()];
}

const equivocated = (cell) => cell.seenTwice || cell.blocks.size > 1;
const decided = (cell, how) => [...cell.decisions].some((decision) => decision.startsWith(how));
const conflicting = (cell) => decided(cell, "committed") && decided(cell, "skipped");

function description(trace, cell) {
  const blocks = [...cell.blocks.values()].map((block) =>
    `block ${block.digest} at ${moment(block.time)}: ${block.requests} requests, ${block.parents.length + block.older_parents} parents`);
  return [`${trace.nameOf(cell.agent)}, round ${cell.round}`, ...(blocks.length ? blocks : ["no block"]),
    cell.decisions.size > 0 && `leader, ${[...cell.decisions].join(" and ")}`, equivocated(cell) && "equivocation"].filter(Boolean).join("\n");
}

function drawCell(trace, cell, x, y) {
  const loaded = [...cell.blocks.values()].some((block) => block.requests > 0);
  const [committed, skipped] = [decided(cell, "committed"), decided(cell, "skipped")];
  const frame = { x: x - 11, y: y - 11, width: 22, height: 22, rx: 3, fill: "none", "stroke-width": 2.5 };
  const kinds = [cell.blocks.size > 0 && "block", committed && "committed", skipped && "skipped", equivocated(cell) && "equivocated"];
  return svg("g", { "data-dag": kinds.filter(Boolean).join(" "), "pointer-events": "all" }, svg("title", {}, description(trace, cell)),
    committed && svg("rect", { ...frame, stroke: conflicting(cell) ? RED : GREEN }),
    skipped && svg("rect", { ...frame, stroke: AMBER, "stroke-dasharray": "4 3" }),
    equivocated(cell) && svg("circle", { cx: x + 3, cy: y - 3, r: 5, fill: "#fff", stroke: RED, "stroke-width": 2 }),
    cell.blocks.size > 0 && svg("circle", { cx: x - 2 * equivocated(cell), cy: y + 2 * equivocated(cell), r: 5, "stroke-width": 2,
      stroke: equivocated(cell) ? RED : BLUE, fill: !loaded ? "#fff" : equivocated(cell) ? RED : BLUE }));
}

function drawWindow(trace, { group, rounds, cells }, firstRound, firstRank) {
  const columns = Array.from({ length: Math.min(rounds, ROUNDS_MAX) }, (_, i) => firstRound + i);
  const ranks = Array.from({ length: Math.min(group.count, AUTHORS_MAX) }, (_, i) => firstRank + i);
  const x = (round) => LEFT + (round - firstRound + 0.5) * COLUMN;
  const y = (rank) => TOP + (rank - firstRank + 0.5) * ROW;

  const shown = columns.flatMap((round) => ranks.map((rank) => cells.get(`${round} ${rank}`) ?? [])).flat();
  const edges = shown.filter((cell) => cell.round > firstRound).flatMap((cell) =>
    [...new Set([...cell.blocks.values()].flatMap((block) => block.parents))].filter((rank) => ranks.includes(rank)).map((rank) => {
      const vote = cells.get(`${cell.round - 1} ${rank}`)?.decisions.size > 0;
      return (vote || group.count <= ALL_EDGES_MAX) && svg("line", { x1: x(cell.round), y1: y(cell.agent - group.first), x2: x(cell.round - 1), y2: y(rank),
        stroke: vote ? GREEN : GREY, "stroke-opacity": vote ? 0.55 : 0.3 });
    }));

  const [width, height] = [LEFT + columns.length * COLUMN + 10, TOP + ranks.length * ROW];
  return svg("svg", { xmlns: "http://www.w3.org/2000/svg", viewBox: `0 0 ${width} ${height}`, width, height, role: "img", "font-family": "sans-serif", "font-size": 11,
    "aria-label": `Blocks of ${group.name} in rounds ${firstRound} to ${columns[columns.length - 1]}` },
  svg("text", { x: LEFT - 8, y: 16, "text-anchor": "end" }, "round"),
  columns.map((round) => svg("text", { x: x(round), y: 16, "text-anchor": "middle" }, String(round))),
  ranks.map((rank) => svg("text", { x: LEFT - 8, y: y(rank) + 4, "text-anchor": "end" }, trace.nameOf(group.first + rank))),
  edges, shown.map((cell) => drawCell(trace, cell, x(cell.round), y(cell.agent - group.first))));
}

/** The last block that was made before the middle of the stuck work's longest wait. */
function stalledCell(cells, stuck) {
  if (!stuck?.waits.length) return undefined;
  const wait = stuck.waits.reduce((longest, one) => (one.length > longest.length ? one : longest));
  return cells.findLast((cell) => [...cell.blocks.values()].some((block) => block.time <= wait.from + wait.length / 2));
}

/** A large DAG is shown through a window. It opens at the first conflict, or else at the stall or the first trouble. */
function dagFigure(trace, dag, title) {
  const cells = [...dag.cells.values()].sort((a, b) => a.round - b.round || a.agent - b.agent);
  const notable = cells.find(conflicting) ?? stalledCell(cells, trace.stuck) ??
    cells.find((cell) => equivocated(cell) || decided(cell, "skipped")) ?? cells[0];

  const holder = h("div", { class: "picture tree", tabindex: 0, role: "region", "aria-label": title });
  const status = h("output", {});
  const slider = (min, max, value) => h("input", { type: "range", min, max: Math.max(min, max), value: Math.max(min, Math.min(value, max)), oninput: () => show() });
  const round = slider(1, dag.rounds - ROUNDS_MAX + 1, notable.round - 4);
  const rank = slider(0, dag.group.count - AUTHORS_MAX, notable.agent - dag.group.first - AUTHORS_MAX / 2);
  const [long, wide] = [dag.rounds > ROUNDS_MAX, dag.group.count > AUTHORS_MAX];
  const show = () => {
    const [first, top] = [Number(round.value), Number(rank.value)];
    holder.replaceChildren(drawWindow(trace, dag, first, top));
    status.textContent = [long && `rounds ${first} to ${first + ROUNDS_MAX - 1} of ${count(dag.rounds)}`,
      wide && `ranks ${top} to ${top + AUTHORS_MAX - 1} of ${count(dag.group.count)} authors`].filter(Boolean).join(", ");
  };
  show();

  const rows = () => [["round", "author", "blocks", "requests", "leader", "equivocation"], ...cells.map((cell) =>
    [cell.round, trace.nameOf(cell.agent), [...cell.blocks.keys()].join(" "), [...cell.blocks.values()].map((block) => block.requests).join(" "),
      [...cell.decisions].join(" and "), equivocated(cell) ? "yes" : ""])];
  const keys = ["A circle is a block, filled if it has requests.", "A solid green frame is a committed leader, and a dashed amber one a skipped leader.",
    "Two red circles are an equivocation.",
    dag.group.count > ALL_EDGES_MAX ? "Only references to decided leaders are drawn." : "Lines are references to the previous round, green if to a decided leader."];
  return figure(title, { drawing: () => savedDrawing(title, holder.firstChild, sentences(keys), [(long || wide) && `The drawing shows ${status.textContent}.`]), rows },
    h("p", { class: "quiet" }, keys.join(" ")),
    (long || wide) && h("div", { class: "tools" }, long && h("label", {}, "first round ", round), wide && h("label", {}, "first author ", rank), status),
    holder);
}

export function dagFigures(trace) {
  if (!trace?.names.includes(RECORDS[0])) return null;
  return whole(trace, RECORDS, "DAG of blocks", () => {
    const dags = dagsOf(trace);
    return dags.map((dag) => dagFigure(trace, dag, dags.length > 1 ? `DAG of the blocks of ${dag.group.name}` : "DAG of blocks"));
  });
}
