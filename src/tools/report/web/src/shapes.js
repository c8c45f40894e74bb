// A drawing as a list of shapes, which is painted on a canvas for the screen and written as SVG for a file.
//
// Each shape has a `colour` of style.css, and may have an `opacity`, a `role` that becomes its class, and a function `title`. It is one of:
// - { line: [x1, y1, x2, y2], isDashed?, width? }
// - { box: [x, y, width, height] }
// - { ring: [x, y, radius] }
// - { text, at: [x, y], anchor, widthMax? }, which is centred on `y`; the anchor is "middle" or "end"
import { paperColour, screenColour } from "./colours.js";
import { svg } from "./dom.js";
import { widthOf } from "./figure/text.js";

const DASHES = [4, 3];

export function paintShapes(pen, shapes) {
  const colours = new Map();
  Object.assign(pen, { font: "12px system-ui, sans-serif", textBaseline: "middle" });
  for (const { line, box, ring, text, at, anchor, widthMax, colour, opacity = 1, width = 1, isDashed } of shapes) {
    if (!colours.has(colour)) colours.set(colour, screenColour(colour));
    pen.fillStyle = pen.strokeStyle = colours.get(colour);
    pen.globalAlpha = opacity;

    if (box) {
      pen.fillRect(...box);
    } else if (at) {
      pen.textAlign = anchor === "middle" ? "center" : "right";
      pen.fillText(text, ...at, widthMax);
    } else {
      pen.lineWidth = width;
      pen.setLineDash(isDashed ? DASHES : []);
      pen.beginPath();
      if (ring) {
        pen.arc(...ring, 0, 2 * Math.PI);
      } else {
        pen.moveTo(line[0], line[1]);
        pen.lineTo(line[2], line[3]);
      }
      pen.stroke();
    }
  }
}

const named = (names, values) => Object.fromEntries(names.map((name, i) => [name, Number(values[i].toFixed(2))]));

/** The SVG element of a shape, in the colours for white paper. */
export function shapeElement({ line, box, ring, text, at, anchor, widthMax, colour, opacity, width, isDashed, role, title }) {
  const ink = paperColour(colour);
  const common = { class: role, opacity: opacity?.toFixed(2) };
  if (box) return svg("rect", { ...common, ...named(["x", "y", "width", "height"], box), fill: ink });
  if (ring) return svg("circle", { ...common, ...named(["cx", "cy", "r"], ring), fill: "none", stroke: ink });
  if (at) {
    const squeezed = widthOf(text) > widthMax && { textLength: widthMax, lengthAdjust: "spacingAndGlyphs" };
    return svg("text", { ...common, ...named(["x", "y"], [at[0], at[1] + 4]), "text-anchor": anchor, fill: ink, ...squeezed }, text);
  }
  return svg("line", { ...common, ...named(["x1", "y1", "x2", "y2"], line), stroke: ink, "stroke-width": width, "stroke-dasharray": isDashed && DASHES.join(" ") },
    title && svg("title", {}, title()));
}
