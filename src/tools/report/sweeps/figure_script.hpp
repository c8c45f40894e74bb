// Draws a sweep's figure without a browser: the embedded interpreter Duktape runs the page's own plotting code
// (web/src/figure_file.js). That code has no access to files, and gets users' text only as JSON.
//
// A figure must be drawn on a cluster or in CI, and the page must still redraw it when the reader zooms or chooses
// other axes. A plotter in C++ would either duplicate the page's or take its controls away. Matplotlib or gnuplot would
// have to be installed on every cluster, and would not match the page. QuickJS would need no translation to ES5, but
// Debian 12 does not ship it. The shared modules can use only the built-ins of ES5 and those that figure_file.js adds.
// A test compares the file with the page's drawing.
//
// The axes select the kind of figure:
//
//   - Lines show the estimates with their intervals. A point without a value keeps its place on a parameter's axis, and
//     lines below the legend say what the figure omits.
//   - A timeline shows each step's estimate with a band, and the faults that have a fixed time.
//   - A distribution shows the share of the completed units of all seeds that took longer than each latency, on a
//     logarithmic axis. Like a timeline it has no marks, so `report` names the curves that would have them.
//   - A heat map has a cell for each point, and a panel for each design.
//   - Stacked bars have a bar for each point. They are the default figure if the parts of a latency are the only
//     metrics.
//   - A scatter plot has a marker for each point. The default figure of a sampled sweep has a panel for each sampled
//     parameter.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace conclave {

struct SweepDrawing {
  std::string svg;
  std::vector<std::string> omissions;  ///< sentences about what it does not show
};

/// `sweep` is the page's data, and `figure` an entry of its `figures`. Throws UserError if there is nothing to draw.
SweepDrawing draw_figure(const nlohmann::ordered_json& sweep, const nlohmann::ordered_json& figure);

}  // namespace conclave
