// A drawing as a tree of { name, attributes, children }, which becomes the page's elements or the text of a file.

const flattened = (children) => children.flatMap((child) => (Array.isArray(child) ? flattened(child) : child ? [child] : []));

export const node = (name, attributes, ...children) => ({ name, attributes, children: flattened(children) });

const escaped = (text) =>
  String(text).replace(/[&<>"\n]/g, (sign) => `&#${sign.charCodeAt(0)};`).replace(/[\x00-\x1f\ufffe\uffff]/g, " ");

export function markup(tree) {
  if (typeof tree === "string") return escaped(tree);
  const { name, attributes, children } = tree;
  const written = Object.keys(attributes).map((key) => ` ${key}="${escaped(attributes[key])}"`).join("");
  const gap = name === "svg" || name === "g" ? "\n" : "";
  return `<${name}${written}${children.length ? `>${gap}${children.map(markup).join(gap)}</${name}>` : "/>"}`;
}
