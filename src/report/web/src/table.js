// A table to sort and to filter. It shows a part of many rows, and says so.
import { csv, h, save } from "./dom.js";
import { count } from "./units.js";

const ROWS_MAX = 300;
const SEEN_AT_ONCE = 12; // fewer rows need no filter

/**
 * `columns` are { name, value(row), show(row)? }: value is what it is sorted by and what the CSV holds; show gives text
 * or an element.
 */
export function table(columns, rows, name) {
  let order = null;
  let wanted = "";
  const body = h("tbody");
  const status = h("span", { class: "quiet", role: "status" });
  const chosen = () => {
    const kept = wanted
      ? rows.filter((row) => columns.some((column) => String(column.value(row) ?? "").toLowerCase().includes(wanted)))
      : rows.slice();
    if (!order) return kept;
    const { column, sign } = order;
    return kept.sort((a, b) => {
      const [x, y] = [column.value(a), column.value(b)];
      if (typeof x === "number" && typeof y === "number") return sign * (x - y);
      return sign * String(x ?? "").localeCompare(String(y ?? ""), "en", { numeric: true });
    });
  };
  const draw = () => {
    const found = chosen();
    const cell = (column, row) => {
      const shown = column.show ? column.show(row) : column.value(row);
      return h("td", { class: typeof column.value(row) === "number" ? "number" : null }, shown instanceof Node ? shown : String(shown ?? ""));
    };
    body.replaceChildren(...found.slice(0, ROWS_MAX).map((row) => h("tr", {}, columns.map((column) => cell(column, row)))));
    status.textContent =
      found.length > ROWS_MAX ? `the first ${ROWS_MAX} of ${count(found.length)} rows; the CSV has all` : `${count(found.length)} rows`;
  };
  const head = columns.map((column) => {
    const cell = h("th", { scope: "col" }, h("button", {
      type: "button",
      onclick: () => {
        order = { column, sign: order?.column === column ? -order.sign : 1 };
        for (const other of head) other.removeAttribute("aria-sort");
        cell.setAttribute("aria-sort", order.sign > 0 ? "ascending" : "descending");
        draw();
      },
    }, column.name));
    return cell;
  });
  draw();
  const asCsv = () => csv([columns.map((column) => column.name), ...chosen().map((row) => columns.map((column) => column.value(row)))]);
  return h("div", {},
    h("div", { class: "tools" },
      rows.length > SEEN_AT_ONCE && h("label", {}, "filter ", h("input", {
        type: "search",
        oninput: (event) => {
          wanted = event.target.value.toLowerCase();
          draw();
        },
      })),
      h("button", { type: "button", onclick: () => save(`${name}.csv`, "text/csv", asCsv()) }, "CSV"),
      rows.length > SEEN_AT_ONCE && status),
    h("div", { class: "table", tabindex: 0, role: "region", "aria-label": name }, h("table", {}, h("thead", {}, h("tr", {}, head)), body)));
}
