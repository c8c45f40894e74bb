// Draws a sweep's figure without a browser: the embedded interpreter Duktape runs the page's own plotting code
// (web/src/figure_file.js). That code has no access to files, and gets users' text only as JSON.
//
// A figure must be drawn on a cluster or in CI, and the page must still redraw it when the reader zooms or chooses
// other axes. A plotter in C++ would either duplicate the page's or take its controls away. Matplotlib or gnuplot would
// have to be installed on every cluster, and would not match the page. QuickJS would need no translation to ES5, but
// Debian 12 does not ship it. The shared modules can use only the built-ins of ES5 and those that figure_file.js adds.
// A test compares the file with the page's drawing.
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
