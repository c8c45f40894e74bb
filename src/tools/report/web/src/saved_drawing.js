// A drawing as a file of its own, which has no page around it to give its title, its background and its legend.
import { h, svg } from "./dom.js";
import { wrapped } from "./figure/text.js";

const [MARGIN, TOP, LINE, CHARACTER_WIDTH] = [12, 30, 18, 6.6];

export const FAULT_KEY = { fill: "#f6e5e4", text: "a fault is in force" };

/** The legend of a figure on the page. `keys` are { fill, text }. */
export const legend = (keys) => keys.length > 0 &&
  h("p", { class: "legend" }, keys.map(({ fill, text }) => h("span", {}, h("i", { class: "dot", style: `background: ${fill}` }), text)));

/** The drawing with its title, its legend, and its `notes` below that. A key without a `fill` is a text, which can have an `ink`. */
export function framedDrawing(title, drawing, keys, notes = []) {
  const [, , drawnWidth, drawnHeight] = drawing.getAttribute("viewBox").split(" ").map(Number);
  const width = Math.ceil(Math.max(drawnWidth, ...[{ text: title }, ...keys].map(({ text }) => text.length * CHARACTER_WIDTH + 2 * MARGIN)));

  let [x, y] = [MARGIN, TOP + drawnHeight + LINE];
  const entries = keys.map(({ fill, ink, text }) => {
    const indent = fill ? 16 : 0;
    const length = indent + text.length * CHARACTER_WIDTH;
    if (x > MARGIN && x + length > width) [x, y] = [MARGIN, y + LINE];
    const left = x;
    x += length + MARGIN;
    return [fill && svg("rect", { x: left, y: y - 10, width: 11, height: 11, fill, stroke: "#999", "stroke-width": 0.5 }), svg("text", { x: left + indent, y, fill: ink }, text)];
  });

  const lastKeyY = keys.length ? y : y - LINE;
  const lines = notes.filter(Boolean).flatMap((note) => wrapped(note.replaceAll("`", ""), width - 2 * MARGIN));
  const height = keys.length || lines.length ? lastKeyY + lines.length * LINE + MARGIN : TOP + drawnHeight;
  const size = { "font-size": drawing.getAttribute("font-size") };
  return svg("svg", { xmlns: "http://www.w3.org/2000/svg", viewBox: `0 0 ${width} ${height}`, width, height, "font-family": "sans-serif", "font-size": 12 },
    svg("rect", { width, height, fill: "white" }),
    svg("text", { x: MARGIN, y: 20, "font-size": 14 }, title),
    svg("g", { transform: `translate(${(width - drawnWidth) / 2} ${TOP})`, ...size }, Array.from(drawing.childNodes, (node) => node.cloneNode(true))),
    entries,
    lines.map((line, i) => svg("text", { class: "omission", x: MARGIN, y: lastKeyY + (i + 1) * LINE }, line)));
}

/** The text of an SVG file with a framedDrawing(). */
export const savedDrawing = (...parts) => framedDrawing(...parts).outerHTML;

export const sentences = (texts) => texts.filter(Boolean).map((text) => ({ text }));
