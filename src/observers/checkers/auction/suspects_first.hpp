// The sample of a check that cannot afford all cases of an auction. Few bids of a large auction can violate anything,
// and an even sample seldom has them.
#pragma once

#include <algorithm>
#include <cstddef>
#include <set>
#include <vector>

namespace conclave {

/// Returns at most `budget` of the positions below `count`. The `suspects` come first, in their order, and may repeat.
/// What they leave of the budget is spread evenly.
inline std::set<std::size_t> sample_suspects_first(const std::vector<std::size_t>& suspects, std::size_t count,
                                                   std::size_t budget) {
  std::set<std::size_t> sample;
  for (const std::size_t position : suspects)
    if (sample.size() < budget) sample.insert(position);

  std::vector<std::size_t> others;
  for (std::size_t position = 0; position < count; position++)
    if (!sample.contains(position)) others.push_back(position);

  const std::size_t wanted = std::min(others.size(), budget - sample.size());
  for (std::size_t i = 0; i < wanted; i++) sample.insert(others[i * others.size() / wanted]);
  return sample;
}

}  // namespace conclave
