// The times at which a bidder stops keeping room for its bids. Nobody can see a reservation end before the bidder's
// next step, so it needs no timer.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "core/containers/prefetch.hpp"
#include "core/time.hpp"

namespace conclave {

class ReservationEnds {
 public:
  void add(std::uint64_t number, Time end) {
    heap_.emplace_back(end, number);
    std::ranges::push_heap(heap_, std::greater());
    earliest_ = std::min(earliest_, end);
  }

  /// Removes and returns the number with the earliest end, if that is before `now`.
  std::optional<std::uint64_t> take_ended(Time now) {
    if (now <= earliest_) return std::nullopt;

    std::ranges::pop_heap(heap_, std::greater());
    const std::uint64_t number = heap_.back().second;
    heap_.pop_back();
    earliest_ = heap_.empty() ? kNever : heap_.front().first;
    return number;
  }

  /// Begins to load the memory that add() will use.
  [[gnu::always_inline]] void prefetch_addition() const {
    prefetch_bytes(heap_.data());
    prefetch_bytes(heap_.data() + heap_.size());
  }

  void clear() {
    heap_.clear();
    earliest_ = kNever;
  }

 private:
  Time earliest_ = kNever;  ///< A copy of the heap's first time, so that most steps follow no pointer.
  std::vector<std::pair<Time, std::uint64_t>> heap_;
};

}  // namespace conclave
