// The fields of a message or a record as people read them. src/tools/report/record_fields.hpp gives their formats.
import { isLongInteger } from "./exact_json.js";
import { duration, moment, rounded } from "./units.js";

const NEVER_FROM_NS = 9e18;

/** It has two decimals as on the console, unless these would hide the amount. */
const money = (amount) => (amount === 0 || Math.abs(amount) >= 0.1 ? amount.toFixed(2) : rounded(amount, 3));

const FORMATS = {
  agent: (value, trace) => trace.nameOf(value),
  duration: (value) => (value >= NEVER_FROM_NS ? "forever" : duration(value)),
  time: (value) => (value >= NEVER_FROM_NS ? "never" : moment(value)),
  money: (value) => money(value / 1e6),
  picos: (value) => rounded(value / 1e12, 6),
  millionths: (value) => String(value / 1e6),
  thousandths: (value) => String(value / 1e3),
};

/** A kind of the user's Python files can have the name of a built-in one, but hardly its fields as well. */
function formatsOf(trace, record) {
  const formats = Object.hasOwn(trace.fieldFormats, record.name) ? trace.fieldFormats[record.name] : {};
  if (!trace.hasPython) return formats;
  const known = new Set(Object.keys(formats).map((path) => path.match(/^\w*/)[0]));
  const own = Object.keys(record).filter((key) => key !== "name");
  return own.length === known.size && own.every((key) => known.has(key)) ? formats : {};
}

function valueText(trace, formats, path, value) {
  if (typeof value === "number" || isLongInteger(value)) {
    const format = formats[path];
    return Array.isArray(format) ? format[value]?.replaceAll("_", " ") ?? String(value) : FORMATS[format]?.(Number(value), trace) ?? String(value);
  }
  if (Array.isArray(value)) return `[${value.map((item) => valueText(trace, formats, `${path}[]`, item)).join(", ")}]`;
  if (value === null || typeof value !== "object") return String(value);

  // A field that holds a whole record has no paths below it.
  const [inner, prefix] = path in formats && typeof value.name === "string" ? [formatsOf(trace, value), ""] : [formats, `${path}.`];
  return `{${Object.entries(value).map(([key, field]) => `${key}: ${valueText(trace, inner, prefix + key, field)}`).join(", ")}}`;
}

/** Lists the fields as [name, text]. It leaves out those that name no agent. */
export function recordFields(trace, record) {
  const formats = formatsOf(trace, record);
  return Object.entries(record).filter(([key, value]) => key !== "name" && !(formats[key] === "agent" && !trace.groupOf(value)))
    .map(([key, value]) => [key.replaceAll("_", " "), valueText(trace, formats, key, value)]);
}
