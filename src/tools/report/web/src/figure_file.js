// The entry point for report/sweeps/figure_script.cpp. The build translates it to ES5 for Duktape, so the modules in figure/
// use no DOM, no Map or Set, and of the newer array methods only those that are defined here.
import { axesOf } from "./figure/axes.js";
import { markup } from "./figure/markup.js";
import { PRINT_COLOURS, savedPlot } from "./figure/plot.js";
import { tornado } from "./figure/tornado.js";
import { choicesOf, viewOf } from "./figure/view.js";

Object.assign(Array.prototype, {
  find(test) {
    return this.filter(test)[0];
  },
  includes(item) {
    return this.indexOf(item) >= 0;
  },
  flatMap(listOf) {
    const all = [];
    for (const list of this.map(listOf)) for (const item of list) all.push(item);
    return all;
  },
});

/** Takes and returns JSON. */
globalThis.drawFigure = (data, figure) => {
  const about = JSON.parse(data);
  if (about.sensitivity && !about.figures.length) return JSON.stringify({ svg: markup(tornado(about.sensitivity, PRINT_COLOURS).tree), omissions: [] });
  const sweep = axesOf(about);
  const choices = choicesOf(sweep, JSON.parse(figure));
  if (choices.problem) return JSON.stringify(choices);
  const view = viewOf(sweep, choices);
  return JSON.stringify({ svg: markup(savedPlot(view)), omissions: view.omissions });
};
