// A set of one agent's requests. Nearly always it has all numbers up to some request, and then it is only that number.
// Thousands of agents take requests in turn, so a bit for each request would miss the cache at every change.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/assert.hpp"

namespace conclave {

/// Requests are numbered from 1.
class RequestSet {
 public:
  bool contains(std::uint64_t number) const {
    return number > 0 && (number <= prefix_ || (number <= bits_.size() && bits_[number - 1]));
  }
  std::uint64_t first_absent() const { return prefix_ + 1; }

  void add(std::uint64_t number) {
    CONCLAVE_ASSERT(number > 0);
    if (bits_.empty() && number <= first_absent()) {
      prefix_ = std::max(prefix_, number);
      return;
    }

    set_bit(number, true);
    while (prefix_ < bits_.size() && bits_[prefix_]) prefix_++;
  }

  void remove(std::uint64_t number) {
    if (!contains(number)) return;

    set_bit(number, false);
    prefix_ = std::min(prefix_, number - 1);
  }

 private:
  void set_bit(std::uint64_t number, bool value) {
    if (bits_.empty()) bits_.assign(prefix_, true);
    while (bits_.size() < number) bits_.push_back(false);
    bits_[number - 1] = value;
  }

  std::uint64_t prefix_ = 0;  ///< The set has all requests up to this number, and not the next one.
  std::vector<bool> bits_;    ///< It is empty until the set has had a gap, and from then on describes the whole set.
};

}  // namespace conclave
