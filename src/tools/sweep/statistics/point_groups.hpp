// Groups the points of a sweep that differ only in certain parameters.
#pragma once

#include <string>
#include <vector>

#include "tools/sweep/design/design.hpp"

namespace conclave {

/// The parameter whose values are the designs to compare; empty if there is none.
std::string design_parameter(const std::vector<std::string>& paths);

/// Some points of a sweep, by their numbers. Borrows all that it is given.
struct PointSelection {
  const std::vector<Point>& all;
  const std::vector<std::string>& paths;
  const std::vector<std::size_t>& numbers;

  /// The number of different combinations of these parameters.
  std::size_t combinations(const std::vector<std::string>& parameters) const;
  /// The parameters that neither the given ones nor earlier ones determine. That leaves out zipped and derived ones.
  std::vector<std::string> free_parameters(std::vector<std::string> given) const;

  struct Group {
    Point shared;  ///< the values that distinguish it from the other groups
    std::vector<std::size_t> points;
    /// For example `PBFT, count = 7`; empty if it is the only group of a sweep without designs.
    std::string name;
  };
  /// The points of a group differ only in `varying`, and in the parameters that follow from these.
  std::vector<Group> groups(const std::vector<std::string>& varying) const;
};

/// The numbers from 0 to `count` - 1.
std::vector<std::size_t> all_points(std::size_t count);

}  // namespace conclave
