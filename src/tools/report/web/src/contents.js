// The list of contents of a long page.
import { h } from "./dom.js";

const SECTIONS_LEAST = 6;

/** Links to the sections among `parts`, a nested list of elements with gaps; null if they are few. */
export function contents(parts) {
  const headings = parts.flat(Infinity).filter(Boolean).flatMap((part) => [...part.querySelectorAll("h2[id]")]);
  if (headings.length < SECTIONS_LEAST) return null;
  return h("nav", { "aria-label": "contents" }, headings.map(({ id, textContent }) => h("a", { href: `#${id}` }, textContent)));
}
