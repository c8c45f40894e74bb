// The auctioneer's own link, which the inputs of its contracts share. Each transfer slows the others, so without a
// limit an overload would make all of them too late for their `due`.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <string>

#include "core/estimate.hpp"
#include "core/roster.hpp"
#include "protocols/auction/timing/task_limits.hpp"

namespace conclave {

/// The time for each MB of an input, if the slowest bidder gets one for each contract that it can hold.
inline Duration input_handling_per_mb(const AuctioneerOptions& options, const Deployment& deployment,
                                      const TaskLimits& limits) {
  Duration longest{};
  for (const std::string& group : options.bidders.names) {
    const AgentRange bidders = deployment.roster.find(group)->agents;
    const std::uint32_t capacity = limits.capacity_of(bidders.first);
    const bool is_declared = capacity != std::numeric_limits<std::uint32_t>::max();
    longest = std::max(longest, repeated(deployment.estimate.of(bidders).handling_per_mb, is_declared ? capacity : 1));
  }
  return longest;
}

class InputLink {
 public:
  explicit InputLink(const AgentsEstimate& auctioneer, Duration handling_per_mb = {})
      : link_(auctioneer), handling_per_mb_(handling_per_mb) {}

  /// The longest time from the end of an input's transfer until its bidder has handled it.
  Duration handling_at_bidder(std::uint64_t bytes) const { return time_for_bytes(handling_per_mb_, bytes); }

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
  Duration handling_per_mb_;
  /// When all inputs will have left, as estimated from the link's bandwidth.
  Time free_at_;
  /// The earliest time by which an input is needed that was added since the link was last idle.
  Time needed_by_;
  Time busy_until_;
};

}  // namespace conclave
