// Builds the lists of the metric catalogue from their parts.
//
// A meaning starts in lower case, like that of an option, and must stand alone: `conclave explain PATH` prints it
// without its neighbours. The words before its first full stop, colon or semicolon are those that `explain` searches.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "core/results/metric_catalogue.hpp"

namespace conclave {

/// Returns `inner` as the keys of an object. `opening` is its path with open braces, such as `auctions[]{tasks[]{`.
inline std::vector<ResultKeys> keys_below(std::string_view opening, std::vector<ResultKeys> inner) {
  const std::string closing(static_cast<std::size_t>(std::ranges::count(opening, '{')), '}');
  for (ResultKeys& each : inner) each.keys = std::string(opening) + each.keys + closing;
  return inner;
}

inline std::vector<ResultKeys> joined_keys(std::initializer_list<std::vector<ResultKeys>> lists) {
  std::vector<ResultKeys> all;
  for (const std::vector<ResultKeys>& list : lists) all.insert(all.end(), list.begin(), list.end());
  return all;
}

}  // namespace conclave
