// Shortens a list that is too long to show. No other module does, so that each omission comes with its notice.
import { count } from "./units.js";

/** The first `most` items as `shown`, and the others as `rest`. If there are others, `notice` says so, followed by the sentence `remedy`. */
export function cut(items, most, nouns, remedy) {
  const [shown, rest] = [items.slice(0, most), items.slice(most)];
  const notice = rest.length > 0 && `The first ${count(most)} of ${count(items.length)} ${nouns} are shown.${remedy ? ` ${remedy}` : ""}`;
  return { shown, rest, notice };
}

/** Joins texts within a sentence, as in `a, b, and 3 more`. */
export function listed(texts, most, separator = ", ") {
  const { shown, rest } = cut(texts, most);
  return shown.concat(rest.length > 0 ? [`and ${count(rest.length)} more`] : []).join(separator);
}
