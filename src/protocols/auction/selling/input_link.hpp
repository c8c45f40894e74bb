// The auctioneer's own link, which the inputs of its contracts share. Each transfer slows the others, so without a
// limit an overload would make all of them too late for their `due`.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/estimate.hpp"

namespace conclave {

class InputLink {
 public:
  explicit InputLink(const AgentsEstimate& auctioneer) : link_(auctioneer) {}

  /// True if the link is idle, or if this input and all that are under way would arrive when they are needed.
  /// A refusal sets busy_until().
  bool admit(Time now, std::uint64_t bytes, Time needed_by) {
    if (free_at_ <= now || free_at_ + time_of(bytes) <= std::min(needed_by, needed_by_)) return true;
    busy_until_ = free_at_;
    return false;
  }
  void add(Time now, std::uint64_t bytes, Time needed_by) {
    needed_by_ = free_at_ <= now ? needed_by : std::min(needed_by, needed_by_);
    free_at_ = std::max(now, free_at_) + time_of(bytes);
  }
  /// Returns the end of the transfers that caused the latest refusal.
  Time busy_until() const { return busy_until_; }

 private:
  Duration time_of(std::uint64_t bytes) const { return std::min(link_.transmission(bytes), kLongestDuration / 4); }

  AgentsEstimate link_;
  /// When all inputs will have left, as estimated from the link's bandwidth.
  Time free_at_;
  /// The earliest time by which an input is needed that was added since the link was last idle.
  Time needed_by_;
  Time busy_until_;
};

}  // namespace conclave
