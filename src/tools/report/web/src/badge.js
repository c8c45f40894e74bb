// The verdict of a run as a badge.
import { h } from "./dom.js";

/** A run that has tested nothing passes, but that proves nothing, so its badge is neutral. */
export function badge({ verdict, checks }) {
  const isNeutral = verdict === "pass" && checks.every((check) => check.kind === "vacuous");
  const [style, word] = isNeutral ? ["quiet", checks.length ? "UNTESTED" : "NO CHECKS"] : [verdict === "pass" ? "good" : "bad", verdict.toUpperCase()];
  return h("span", { class: `verdict ${style}` }, word);
}
