// A figure with its title, which can be saved: the drawing as SVG, its numbers as CSV.
import { csv, h, save } from "./dom.js";

/** The sentences below a figure that say what it lacks. Its saved drawing must have them too. */
export const figureNotes = (notes) => notes.some(Boolean) && h("p", { class: "quiet small" }, notes.filter(Boolean).join(" "));

/** `drawing` gives the text of an SVG, and `rows` the rows of a table, with the names of its columns first. */
export function figure(title, { drawing, rows }, ...content) {
  const file = title.toLowerCase().replace(/[^\p{L}\p{M}\p{N}]+/gu, "_");
  const button = (label, about, act) => h("button", { type: "button", "aria-label": `${title}: save ${about}`, onclick: act }, label);
  return h("figure", {},
    h("figcaption", {}, h("strong", {}, title), h("span", { class: "buttons" },
      button("SVG", "as SVG", () => save(`${file}.svg`, "image/svg+xml", drawing())),
      button("CSV", "as CSV", () => save(`${file}.csv`, "text/csv", csv(rows()))))),
    content);
}
