// The colours of drawings, which name them by the variables of style.css.
import { PRINT_COLOURS } from "./figure/plot.js";

const ON_PAPER = {
  "--ink": "#1b1f23", "--quiet": "#5c646c", "--line": "#d5d9dd", "--good": "#00735c", "--bad": "#b3261e", "--warn": "#8a5a00", "--down": "#cdcecf",
  ...Object.fromEntries(PRINT_COLOURS.palette.map((colour, i) => [`--c${i + 1}`, colour])),
};

/** The colour in the reader's light or dark scheme. */
export const screenColour = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

/** The colour in a saved or printed drawing, which is always on white. */
export const paperColour = (name) => ON_PAPER[name];
