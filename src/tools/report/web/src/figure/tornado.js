// The ranking of `sweep sensitivity` as a tornado chart: a row for each setting, with a bar for each confirmed change.
import { node } from "./markup.js";

const [FONT, CHARACTER, BAR, ROW, TOP, PLOT] = [11, 6.2, 13, 36, 46, 240];

const rounded = (value) => Math.round(value * 10) / 10;

/** Returns the drawing's tree and width. */
export function tornado(ranking, colours) {
  const rows = ranking.settings.map((setting) => ({ setting, changes: setting.changes.filter((change) => change.confirmed) }))
    .filter((row) => row.changes.length > 0);
  const changes = rows.flatMap((row) => row.changes);
  const shown = (figure) => `${Number((figure / ranking.shown_factor).toPrecision(3))} ${ranking.shown_unit}`.replace(" 1/", "/");
  const labelOf = (change) => [`${change.shown}: ${shown(change.figure)}`, ...change.marks].join(", ");
  const widthOf = (texts) => 12 + CHARACTER * Math.max(0, ...texts.map((text) => text.length));
  const isLower = (change) => change.figure < ranking.figure;

  // Settings change by a factor, so equal factors of the figure get equal bars where that is possible.
  const figures = [ranking.figure, ...changes.map((change) => change.figure)];
  const logarithmic = figures.every((figure) => figure > 0);
  const scaled = (figure) => (logarithmic ? Math.log(figure) : figure);
  const [low, high] = [Math.min(...figures), Math.max(...figures)].map(scaled);
  const left = widthOf(rows.map((row) => row.setting.path)) + widthOf(changes.filter(isLower).map(labelOf));
  const x = (figure) => rounded(left + PLOT * (high > low ? (scaled(figure) - low) / (high - low) : 0.5));
  const width = Math.ceil(Math.max(620, left + PLOT + widthOf(changes.filter((change) => !isLower(change)).map(labelOf))));
  const [middle, bottom] = [x(ranking.figure), TOP + ROW * rows.length];

  const text = (at, y, content, more) => node("text", { x: rounded(at), y, fill: colours.ink, ...more }, content);
  const bar = (change, y) => [
    node("rect", { x: Math.min(middle, x(change.figure)), y, width: rounded(Math.abs(x(change.figure) - middle)), height: BAR,
      fill: colours.lines[{ better: 0, worse: 1, marked: 6 }[change.effect]] }),
    text(x(change.figure) + (isLower(change) ? -4 : 4), y + 10, labelOf(change), { "text-anchor": isLower(change) ? "end" : "start" }),
  ];
  const row = ({ setting, changes: own }, y) => node("g", {},
    node("line", { x1: 6, x2: width - 6, y1: y, y2: y, stroke: colours.grid }),
    text(6, y + 15, setting.path),
    text(6, y + 29, `${setting.shown} (${setting.origin})`, { opacity: 0.7 }),
    own.map((change, i) => bar(change, y + (ROW - own.length * (BAR + 1)) / 2 + i * (BAR + 1))));
  const height = bottom + 26;
  const caption = `${rows.length} of ${ranking.settings.length} settings have a confirmed effect. No combinations were tested.`;
  const tree = node("svg", { xmlns: "http://www.w3.org/2000/svg", viewBox: `0 0 ${width} ${height}`, width, height, "font-family": "sans-serif", "font-size": FONT },
    node("rect", { width, height, fill: colours.paper }),
    text(6, 16, `${ranking.label} after changing one setting (${ranking.better} is better${logarithmic ? "; logarithmic scale" : ""})`, { "font-weight": "bold" }),
    text(middle, TOP - 8, [`unchanged: ${shown(ranking.figure)}`, ...ranking.marks].join(", "), { "text-anchor": "middle" }),
    rows.map((each, i) => row(each, TOP + ROW * i)),
    node("line", { x1: middle, x2: middle, y1: TOP - 4, y2: bottom, stroke: colours.ink }),
    text(6, bottom + 18, ranking.complete ? caption : `${caption} Some runs are not done.`, { opacity: 0.7 }));
  return { tree, width };
}
