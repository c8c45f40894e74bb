// Points are equal if their values are, however these are spelt: `1s` and `1000ms`, or `5%` and `1/20`.
//
// Equal quantities, such as `1s` and `1000ms`, are one point. Quotes change nothing, so a sweep can be written as JSON,
// and exports leave them out. However, a quoted range is one value, and a quoted number inside a list or map stays
// text. In `exclude`, a parameter whose values are lists is matched by `[a, b]`, by `[[a, b], [c]]`, or by `c` if that
// is the list's only entry.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tools/sweep/design/design.hpp"

namespace conclave {

class ValueKeys {
 public:
  /// Returns a key that is the same for equal values of a parameter, also within lists and maps.
  const std::string& of(const std::string& value);
  /// Returns a key that is the same for equal points, in whatever order their parameters are.
  std::string of(const Point& point);

 private:
  std::map<std::string, std::string> known_;
};

/// Keeps the first of equal points. Returns a warning if some were spelt differently, and otherwise an empty text.
std::string remove_equal_points(std::vector<Point>& points);

}  // namespace conclave
