// Draws a sweep's figure without a browser: the embedded interpreter Duktape runs the page's own plotting code
// (web/src/figure_file.js). That code has no access to files, and gets users' text only as JSON.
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
