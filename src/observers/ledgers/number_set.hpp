// A set of numbers that takes memory for each gap, not for each member.
#pragma once

#include <cstdint>
#include <iterator>
#include <map>

namespace conclave {

class NumberSet {
 public:
  /// Returns false if the number was already a member.
  bool insert(std::uint64_t number) {
    // Most numbers extend the highest range.
    if (!ranges_.empty() && number > 0) {
      if (std::uint64_t& highest = (--ranges_.end())->second; highest == number - 1) {
        highest = number;
        return true;
      }
    }

    const auto next = ranges_.upper_bound(number);
    auto range = next == ranges_.begin() ? ranges_.end() : std::prev(next);
    if (range != ranges_.end() && range->second >= number) return false;

    if (range == ranges_.end() || range->second + 1 != number) range = ranges_.emplace_hint(next, number, number);
    range->second = number;
    if (next != ranges_.end() && next->first == number + 1) {
      range->second = next->second;
      ranges_.erase(next);
    }
    return true;
  }
  bool contains(std::uint64_t number) const {
    const auto next = ranges_.upper_bound(number);
    return next != ranges_.begin() && std::prev(next)->second >= number;
  }

 private:
  std::map<std::uint64_t, std::uint64_t> ranges_;  ///< Maps the first number of each range to its last.
};

}  // namespace conclave
