// `parameters`: blocks whose points are combined, each with each.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/diagnostics.hpp"
#include "tools/sweep/design/design.hpp"

namespace conclave {

/// Points, and the paths that they set with their places in the file.
struct PointSet {
  std::vector<std::string> paths;
  std::vector<Location> places;
  std::vector<Point> points;
  std::vector<Variant> variants{};
  std::vector<std::string> sampled{};  ///< those of `paths` whose values a sampler has drawn
};

/// A way to choose points.
struct BlockKind {
  std::string_view name;
  std::string_view points;   ///< which they are
  std::string_view example;  ///< what is written after the name
};
const std::vector<BlockKind>& block_kinds();
/// JSON Schema of a list of blocks.
std::string blocks_schema();

/// Reads the list of blocks; whatever is wrong is reported.
PointSet read_blocks(const Value& written, Diagnostics& diagnostics);
/// Drops the points that an entry of `exclude` describes.
void exclude_points(PointSet& set, const Value& written, Diagnostics& diagnostics);
/// Adds the points of `include`.
void include_points(PointSet& set, const Value& written, Diagnostics& diagnostics);

}  // namespace conclave
