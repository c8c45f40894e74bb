// Numbers of messages that will never come, as ranges: what a sender has still to say, and what a receiver passes over
// when their turn has come. However many there are, neighbours take the room of one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <vector>

namespace conclave {

/// Time between two questions about what is missing doubles so often.
inline constexpr std::uint32_t kPatienceDoubled = 6;

class GoneNumbers {
 public:
  bool empty() const { return ranges_.empty(); }
  std::size_t size() const { return ranges_.size(); }
  /// Requires that it is not empty.
  std::uint64_t lowest() const { return ranges_.begin()->first; }

  /// Adds first, first + 1… up to one less than `below`.
  void add(std::uint64_t first, std::uint64_t below) {
    if (first >= below) return;
    auto next = ranges_.lower_bound(first);
    if (next != ranges_.begin() && std::prev(next)->second >= first) {
      --next;
      first = next->first;
    }
    while (next != ranges_.end() && next->first <= below) {
      below = std::max(below, next->second);
      next = ranges_.erase(next);
    }
    ranges_.emplace_hint(next, first, below);
  }

  bool contains(std::uint64_t number) const {
    const auto after = ranges_.upper_bound(number);
    return after != ranges_.begin() && std::prev(after)->second > number;
  }

  /// The first number from `number` on that is in none of the ranges. What lies below `number` is forgotten.
  std::uint64_t past(std::uint64_t number) {
    while (!ranges_.empty() && ranges_.begin()->second <= number) ranges_.erase(ranges_.begin());
    return ranges_.empty() || ranges_.begin()->first > number ? number : ranges_.begin()->second;
  }

  /// Calls visit(first, below) for each range, in order.
  template <class Visit>
  void each(Visit&& visit) const {
    for (const auto& [first, below] : ranges_) visit(first, below);
  }

 private:
  std::map<std::uint64_t, std::uint64_t> ranges_;  ///< the first number, and one more than the last
};

/// Calls visit(first, below) for each range of next, next + 1… `last` that is not among `awaited`, which ascend.
template <class Visit>
void each_gap(const std::vector<std::uint64_t>& awaited, std::uint64_t next, std::uint64_t last, Visit&& visit) {
  for (const std::uint64_t number : awaited) {
    if (number > next) visit(next, number);
    next = number + 1;
  }
  if (next <= last) visit(next, last + 1);
}

}  // namespace conclave
