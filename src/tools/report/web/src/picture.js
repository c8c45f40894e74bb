import { h, isNarrow } from "./dom.js";

/** The SVG diagram that Conclave has drawn of an explanation. */
export function picture(story) {
  const text = isNarrow() ? story.narrow_picture : story.column_picture;
  const drawing = new DOMParser().parseFromString(text, "image/svg+xml").documentElement;
  return h("div", { class: "picture", tabindex: 0, role: "region", "aria-label": "Space-time diagram of these events" }, document.importNode(drawing, true));
}

/** The texts of a diagram's legend, in the order of their colours. */
export function legendOf(text) {
  if (!text) return [];
  const keys = new DOMParser().parseFromString(text, "image/svg+xml").querySelectorAll('line[class^="side"][stroke-width="3"] + text');
  return Array.from(keys, (key) => key.textContent);
}
