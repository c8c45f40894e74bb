// Decides whether the quality of a bid lets it win a task.
#pragma once

#include <algorithm>

#include "words/auction/terms.hpp"

namespace conclave {

/// True if the quality reaches the task's minimum, and is within the bounds of the criteria.
inline bool is_quality_accepted(const AuctionTerms& terms, const AuctionTask& task, Millionths quality) {
  return quality >= task.quality_least && std::ranges::none_of(terms.criteria, [&](const Criterion& each) {
           return each.of == Measure::quality && (quality < each.least || quality > each.most);
         });
}

}  // namespace conclave
