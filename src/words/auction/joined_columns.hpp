// Joins the columns of a bidder's `costs` and `qualities` by their titles, for tasks without names.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "words/auction/ability.hpp"

namespace conclave {

/// Programs number the columns of any table, from 0 or from 1, so such a title says nothing about the task.
inline bool is_column_number(const std::vector<std::string>& titles, std::size_t column) {
  return (titles[0] == "0" || titles[0] == "1") && titles[column] == std::to_string(column + (titles[0] == "1"));
}

/// Returns the position among the titles `qualities` of the title `costs[column]`, or nothing if it has no match.
inline std::optional<std::size_t> joined_quality_column(const std::vector<std::string>& costs, std::size_t column,
                                                        const std::vector<std::string>& qualities,
                                                        const CostColumnIndex& quality_index) {
  if (column < qualities.size()) {
    if (costs[column] == qualities[column]) return column;
    if (is_column_number(costs, column) && is_column_number(qualities, column)) return column;
  }
  return quality_index.find(qualities, costs[column]);
}

}  // namespace conclave
