// The fields of the selected event, with links to its cause and its effects.
import { cut } from "./cut.js";
import { h } from "./dom.js";
import { count, counted, moment } from "./units.js";

const EFFECTS_LISTED_MAX = 12;
const STEPS = { n: 1, p: -1 };

export class EventPanel {
  /** `pick` is called with a row that the reader chooses, and `step` with 1 or -1 for the next or the previous message. */
  constructor(trace, pick, step) {
    this.trace = trace;
    this.pick = pick;
    const onkeydown = (event) => STEPS[event.key] && !event.ctrlKey && !event.metaKey && step(STEPS[event.key]);
    this.element = h("div", { class: "details", "aria-live": "polite", tabindex: -1, onkeydown },
      h("p", { class: "quiet" }, "Select a message to see its fields, its cause and its effects."));
  }

  title(row) {
    return `${moment(this.trace.time[row])}: ${this.trace.describe(row)}`;
  }

  link(row) {
    return h("li", {}, h("button", { type: "button", onclick: () => this.pick(row) }, this.title(row)));
  }

  causeItem(row) {
    const { trace } = this;
    if (trace.cause[row] !== row) return this.link(trace.cause[row]);
    return h("li", {}, trace.has_cause?.[row] ? "it is not in this page's sample of the events" : "the trace names none");
  }

  effectItems(row) {
    const effects = this.trace.effects(row);
    const all = this.trace.effect_count?.[row] ?? effects.length;
    const { shown, rest } = cut(effects, EFFECTS_LISTED_MAX);
    const unfold = ({ target }) => {
      const items = rest.map((effect) => this.link(effect));
      target.parentElement.replaceWith(...items);
      items[0].firstChild.focus();
    };
    return [
      all === 0 && h("li", {}, "none"),
      all > effects.length && h("li", {}, `${counted(all, "effect")}, of which this page has ${count(effects.length)}`),
      shown.map((effect) => this.link(effect)),
      rest.length > 0 && h("li", {}, h("button", { type: "button", onclick: unfold }, `and ${count(rest.length)} more`)),
    ];
  }

  show(row) {
    const { trace, element } = this;
    const hadFocus = element.contains(document.activeElement);
    const address = `#event=${trace.agent[row]}.${trace.number[row]}`;
    element.replaceChildren(
      h("h3", {}, this.title(row)),
      h("dl", {}, trace.details(row).map(([name, value]) => [h("dt", {}, name), h("dd", {}, value)])),
      h("p", {}, "Cause:"), h("ul", { "aria-label": "cause" }, this.causeItem(row)),
      h("p", {}, "Effects:"), h("ul", { "aria-label": "effects" }, this.effectItems(row)),
      h("p", {}, h("a", { href: address }, "Link to this event")));
    history.replaceState(null, "", address);

    // The button that had the focus is gone.
    if (hadFocus) element.focus({ preventScroll: true });
  }
}
