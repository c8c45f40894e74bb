// A table that can be sorted, filtered and saved as CSV.
import { cut } from "./cut.js";
import { csv, folded, h, save } from "./dom.js";
import { printedTables } from "./printed_table.js";
import { printedAs } from "./printing.js";
import { count, counted } from "./units.js";

const ROWS_MAX = 300;
const SEEN_AT_ONCE = 12; // fewer rows need no filter
const UNFOLDED_ROWS_MAX = 20;

/** The rows of a table's CSV file, with its header. */
export const csvRows = (columns, rows) =>
  [columns.map(({ name, unit }) => (unit ? `${name} [${unit}]` : name)), ...rows.map((row) => columns.map((column) => column.value(row)))];

/**
 * `columns` are { name, value(row), unit?, order(row)?, show(row)?, onlyInCsv?, isKey?, isControl? }. `value` goes into the CSV file, in `unit`.
 * `order` is the key for sorting and `show` the text or element of the cell; both default to `value`. Whatever `show` adds
 * to the value needs a column that is `onlyInCsv`. A key names the row, and a control is neither printed nor searched.
 */
export function table(all, rows, name) {
  const columns = all.filter((column) => !column.onlyInCsv);
  let order = null;
  let wanted = "";
  const body = h("tbody");
  const status = h("span", { class: "quiet", role: "status" });
  const keyOf = (column, row) => (column.order ?? column.value)(row);
  // A title is aligned like the cells below it.
  const alignments = new Map(columns.map((column) => {
    const keys = rows.map((row) => keyOf(column, row)).filter((key) => key != null);
    return [column, keys.length && keys.every((key) => typeof key === "number") ? "number" : null];
  }));

  const content = (column, row) => {
    const shown = column.show ? column.show(row) : column.value(row);
    return shown instanceof Node ? shown : String(shown ?? "");
  };
  const cellOf = (column, row) => h("td", { class: alignments.get(column) }, content(column, row));
  const readable = columns.filter((column) => !column.isControl);

  let searched; // the text that each row shows
  const textOf = (row) => readable.map((column) => content(column, row)).map((shown) => shown.textContent ?? shown).join("\n").toLowerCase();
  const chosen = () => {
    if (wanted) searched ??= rows.map(textOf);
    const kept = rows.filter((_, i) => !wanted || searched[i].includes(wanted));
    if (!order) return kept;
    const { column, sign } = order;
    return kept.sort((a, b) => {
      const [x, y] = [keyOf(column, a), keyOf(column, b)];
      if (typeof x === "number" && typeof y === "number") return sign * (x - y);
      return sign * String(x ?? "").localeCompare(String(y ?? ""), "en", { numeric: true });
    });
  };

  const visible = () => cut(chosen(), ROWS_MAX, `rows${wanted && ` that contain “${wanted}”`}`, "The CSV file has all.");
  const draw = () => {
    const { shown, notice } = visible();
    body.replaceChildren(...shown.map((row) => h("tr", {}, columns.map((column) => cellOf(column, row)))));
    status.textContent = notice || (wanted ? `${count(shown.length)} of ${count(rows.length)} rows contain “${wanted}”` : `${count(shown.length)} rows`);
  };

  const onPaper = () => {
    const { shown } = visible();
    return printedTables(readable.map((column) => ({ ...column, alignment: alignments.get(column), cells: shown.map((row) => cellOf(column, row)) })));
  };

  const head = columns.map((column) => {
    const cell = h("th", { scope: "col", class: alignments.get(column) }, h("button", {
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
  return h("div", {},
    h("div", { class: "tools" },
      rows.length > SEEN_AT_ONCE && h("label", {}, "filter ", h("input", {
        type: "search",
        oninput: (event) => {
          wanted = event.target.value.toLowerCase();
          draw();
        },
      })),
      h("button", { type: "button", onclick: () => save(`${name}.csv`, "text/csv", csv(csvRows(all, chosen()))) }, "CSV"),
      rows.length > SEEN_AT_ONCE && status),
    printedAs(h("div", { class: "table", tabindex: 0, role: "region", "aria-label": name }, h("table", {}, h("thead", {}, h("tr", {}, head)), body)), onPaper));
}

/** A table of details. If it is long, it is folded behind a line that counts its rows, each of which is a `noun`, or behind the `summary`. */
export function foldedTable(columns, rows, name, noun, summary = `Show the ${counted(rows.length, noun)}`) {
  const whole = table(columns, rows, name);
  return rows.length > UNFOLDED_ROWS_MAX ? folded(summary, whole) : whole;
}
