// Joins the columns of a bidder's `costs` and `qualities` by their titles, for tasks without names.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "words/auction/ability.hpp"

namespace conclave {

/// Programs number the columns of any table, from 0 or from 1, so such a title says nothing about the task.
inline bool is_column_number(const std::vector<std::string>& titles, std::size_t column) {
  return (titles[0] == "0" || titles[0] == "1") && titles[column] == std::to_string(column + (titles[0] == "1"));
}

/// Returns the position among the titles `qualities` of the title `costs[column]`, or nothing if it has no match.
/// The columns of a repeated title are joined in their order, or all to one if `qualities` has that title once.
inline std::optional<std::size_t> joined_quality_column(const std::vector<std::string>& costs,
                                                        const CostColumnIndex& cost_index, std::size_t column,
                                                        const std::vector<std::string>& qualities,
                                                        const CostColumnIndex& quality_index) {
  if (column < qualities.size() && is_column_number(costs, column) && is_column_number(qualities, column))
    return column;

  const std::optional<std::size_t> first = quality_index.find(qualities, costs[column]);
  if (!first || cost_index.find(costs, costs[column]) == column) return first;

  const std::ptrdiff_t earlier = std::ranges::count(std::span(costs).first(column), costs[column]);
  std::ptrdiff_t repeats = 0;
  for (std::size_t other = *first + 1; other < qualities.size(); other++) {
    if (qualities[other] == qualities[*first]) repeats++;
    if (repeats == earlier) return other;
  }
  return repeats == 0 ? first : std::nullopt;
}

}  // namespace conclave
