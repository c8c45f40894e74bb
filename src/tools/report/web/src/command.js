// A shell command with a button that copies it.
import { h } from "./dom.js";

export function commandLine(command) {
  const code = h("code", {}, command);
  const copy = h("button", {
    type: "button",
    onclick: async () => {
      getSelection().selectAllChildren(code);
      try {
        await navigator.clipboard.writeText(command);
        copy.textContent = "copied";
      } catch {
        copy.textContent = "selected"; // a page from the disk may not be allowed to copy
      }
    },
  }, "copy");
  return h("div", { class: "command" }, code, copy);
}

/** A button for a table cell that shows `command` inside the element `holder`. */
export function commandButton(command, holder) {
  return h("button", {
    type: "button",
    onclick: () => {
      holder.replaceChildren(commandLine(command));
      holder.scrollIntoView({ block: "nearest" });
    },
  }, "command");
}
