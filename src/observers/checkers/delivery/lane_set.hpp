// A set of conversations or keys that takes 4 bytes for each.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <utility>
#include <vector>

namespace conclave {

/// Keeps sorted runs, each more than twice as long as the next. So adding and finding a lane take logarithmic time.
class LaneSet {
 public:
  void add(std::vector<std::uint32_t> lanes) {
    std::ranges::sort(lanes);
    while (!runs_.empty() && runs_.back().size() <= 2 * lanes.size()) {
      std::vector<std::uint32_t> merged;
      merged.reserve(runs_.back().size() + lanes.size());
      std::ranges::set_union(runs_.back(), lanes, std::back_inserter(merged));
      lanes = std::move(merged);
      runs_.pop_back();
    }
    runs_.push_back(std::move(lanes));
  }

  bool contains(std::uint32_t lane) const {
    return std::ranges::any_of(runs_, [lane](const auto& run) { return std::ranges::binary_search(run, lane); });
  }

 private:
  std::vector<std::vector<std::uint32_t>> runs_;
};

}  // namespace conclave
