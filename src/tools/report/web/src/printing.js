// Content that paper needs in another form than the screen: a canvas as a drawing, and a wide table in parts.
import { h } from "./dom.js";

/** Returns `element`, in whose place the result of `onPaper` is printed. That is made anew for each print. */
export function printedAs(element, onPaper) {
  const copy = h("div", { class: "on-paper" });
  element.classList.add("on-screen");
  addEventListener("beforeprint", () => {
    copy.replaceChildren(...[onPaper()].flat());
    element.after(copy);
  });
  addEventListener("afterprint", () => copy.remove());
  return element;
}
