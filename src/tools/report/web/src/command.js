// A shell command with a button that copies it.
import { h } from "./dom.js";

/** `release` is given if the command needs another release of Conclave than the one that wrote the page. */
export function commandLine(command, release) {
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
  return h("div", { class: "command" }, release && h("span", {}, `with Conclave ${release}:`), code, copy);
}

/** The table columns for the command of each row. Its button shows it inside the element `holder`. `of(row)` is { command, release? }. */
export function commandColumns(rows, of, holder) {
  const button = ({ command, release }) => h("button", {
    type: "button",
    onclick: () => {
      holder.replaceChildren(commandLine(command, release));
      holder.scrollIntoView({ block: "nearest" });
    },
  }, "command");
  const hasOtherRelease = rows.some((row) => of(row).release);
  return [{ name: "reproduce", isControl: true, value: (row) => of(row).command, show: (row) => button(of(row)) },
    ...(hasOtherRelease ? [{ name: "reproduce with Conclave", value: (row) => of(row).release, onlyInCsv: true }] : [])];
}
