// The numbered steps of an explanation, beside their diagram.
import { h, withCode } from "./dom.js";
import { picture } from "./picture.js";
import { moment } from "./units.js";
import { withMicro } from "./wording.js";

export const storyTitle = (story, passed) => (passed ? `The ${story.which} ${story.work}, step by step` : "Events leading to the failure");

/** If `pick` is given, each step is a button that passes its row to it. */
export function storySteps(story, pick) {
  const words = ({ text, fault }) => [withCode(withMicro(text)).filter(Boolean), fault && h("span", { class: "mark" }, fault.replaceAll("_", " "))];
  const step = (one) => h("li", { class: one.fault ? "fault" : null },
    h("time", {}, moment(one.time)),
    pick ? h("button", { type: "button", onclick: () => pick(one.row) }, words(one)) : h("span", {}, words(one)));
  return h("div", { class: "explanation" },
    picture(story),
    h("div", {},
      h("ol", { class: "causes" }, story.steps.map(step)),
      story.lacks_path && h("p", { class: "quiet small" },
        "This run did not measure its waits, so the steps omit most faults and timers. `conclave report` of its scenario measures them."),
      story.values.length > 0 && h("p", { class: "quiet" }, story.values.map(([name, meaning]) => `${name}: ${meaning}`).join(" · "))));
}
