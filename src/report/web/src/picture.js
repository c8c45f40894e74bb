import { h } from "./dom.js";

/** A drawing that the program has made. */
export function picture(text) {
  const drawing = new DOMParser().parseFromString(text, "image/svg+xml").documentElement;
  return h("div", { class: "picture", tabindex: 0, role: "region", "aria-label": "The same events as a picture" }, document.importNode(drawing, true));
}
