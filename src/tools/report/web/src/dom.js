// Builds elements and saves files. Users' text reaches the page only as text nodes and attributes, never as HTML.

const SVG = "http://www.w3.org/2000/svg";

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
    else if (value !== false && value != null) element.setAttribute(name, value === true ? "" : value);
  }
  element.append(...children.flat(Infinity).filter((child) => child != null && child !== false));
  return element;
}

/** The elements that hold sentences, in which the program marks names with backticks as it does in the console. */
const PROSE = new Set(["h1", "p", "li", "dd", "td"]);

export const withCode = (child) =>
  typeof child === "string" ? child.split(/`([^`]+)`/).map((part, i) => (i % 2 ? h("code", {}, part) : part)) : child;

export const h = (name, attributes = {}, ...children) =>
  fill(document.createElement(name), attributes, PROSE.has(name) ? children.flat(Infinity).map(withCode) : children);
export const svg = (name, attributes = {}, ...children) =>
  fill(document.createElementNS(SVG, name), attributes, children);

/** The elements of a drawing of figure/markup.js. */
export const elementOf = (tree) => (typeof tree === "string" ? tree : svg(tree.name, tree.attributes, tree.children.map(elementOf)));

/** True on a phone, where drawings get a layout of their own. style.css has the same width. */
export const isNarrow = () => matchMedia("(max-width: 560px)").matches;

/** Offers bytes as a file. */
export function save(name, type, text) {
  const link = h("a", { href: URL.createObjectURL(new Blob([text], { type })), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 1000);
}

/** A cell that no spreadsheet evaluates as a formula. src/core/text/csv.hpp has the same rule. */
export function csvCell(value) {
  const text = String(value ?? "");
  const formula = /^ *[=+\-@\t\r\n]/.test(text) && !/^-(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text);
  const safe = formula ? `'${text}` : text;
  return /[",;\t\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

export const csv = (rows) => rows.map((row) => row.map(csvCell).join(",") + "\r\n").join("");

/** Content that is hidden until the reader opens it. Printing opens it too. */
export function folded(summary, ...children) {
  const element = h("details", { class: "fold" }, h("summary", {}, summary), ...children);
  let wasOpen = false;
  addEventListener("beforeprint", () => {
    wasOpen = element.open;
    element.open = true;
  });
  addEventListener("afterprint", () => (element.open = wasOpen));
  return element;
}

/** A section with a heading of its own. */
export function section(title, ...children) {
  const id = title.toLowerCase().replace(/[^a-z0-9]+/g, "-");
  return h("section", { "aria-labelledby": id }, h("h2", { id }, title), ...children);
}
