// The warnings and notes of a run, for its own page and for that of two runs.
import { h } from "./dom.js";
import { withUnits } from "./wording.js";

export const warningsOf = ({ warnings }) => warnings.map((warning) => h("p", { class: "note" }, `Warning: ${withUnits(warning)}`));

export const notesOf = ({ notes = [] }) => notes.map((note) => h("p", { class: "quiet" }, `Note: ${withUnits(note).replace(/^assumed: /, "the run assumes ")}`));
