// A set of sequence numbers that will never arrive, stored as merged ranges. A sender keeps those that it has yet to
// declare, and a receiver those that it has yet to skip.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <vector>

namespace conclave {

/// The maximum number of doublings of the interval between requests for missing messages.
inline constexpr std::uint32_t kPatienceDoubled = 6;

class GoneNumbers {
 public:
  bool empty() const { return ranges_.empty(); }
  std::size_t size() const { return ranges_.size(); }
  /// Requires that it is not empty.
  std::uint64_t lowest() const { return ranges_.begin()->first; }

  /// Adds the range [first, below).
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

  /// Returns the first number from `number` on that is not in the set. Removes the ranges that lie entirely below
  /// `number`.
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
  /// Each entry maps the first number of a range to the first number after it.
  std::map<std::uint64_t, std::uint64_t> ranges_;
};

/// Calls visit(first, below) for each range within [next, last] that has no number of `awaited`, which must be sorted.
template <class Visit>
void each_gap(const std::vector<std::uint64_t>& awaited, std::uint64_t next, std::uint64_t last, Visit&& visit) {
  for (const std::uint64_t number : awaited) {
    if (number > next) visit(next, number);
    next = number + 1;
  }
  if (next <= last) visit(next, last + 1);
}

}  // namespace conclave
