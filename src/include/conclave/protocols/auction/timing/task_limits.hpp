// The default of a task's `within`, which follows its operations and the slowest bidder, and the time for its data.
//
// That default should exclude no bidder. Shared hosts and speed profiles make bidders slower than estimated, so the
// auctioneer relaxes the limit if every bid exceeds it, and calls again.
//
// A transfer that an outage of the auctioneer has cut is sent again. Any other ends its contract when it fails, or
// after `data_within`.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "core/estimate.hpp"
#include "protocols/auction/auction_options.hpp"

namespace conclave {

class TaskLimits {
 public:
  /// Requires that the groups of bidders exist.
  TaskLimits(const AuctioneerOptions& options, const Deployment& deployment);

  /// The promise of the slowest bidder while it is idle.
  Duration slowest_promise(std::uint64_t operations) const;
  /// Returns the plan's own limit if it has one. Otherwise it returns the plain default, or twice the promise of the
  /// slowest bidder if that promise would exceed the default.
  Duration within(const TaskOptions& plan, std::uint64_t operations) const;
  /// Assumes slower bidders from now on, until the default limit of these operations is at least `needed`. Bidders may
  /// share their hosts or follow a speed profile. Returns false, and changes nothing, if they would be implausibly
  /// slow.
  bool relax(const TaskOptions& plan, std::uint64_t operations, Duration needed);

  /// The time for so many bytes on the slowest link or TCP connection to a bidder.
  Duration transmission(std::uint64_t bytes) const { return link_.transmission(bytes); }
  /// Returns twice the time of a transfer that shares this link with as many others as all bidders can hold contracts.
  Duration shared_transfer(std::uint64_t bytes) const;
  /// An upper bound of the number of contracts that all bidders together can hold.
  std::uint64_t capacity() const { return capacity_; }
  /// The same bound for one bidder. A user's protocol declares no capacity, so it gets the largest number.
  std::uint32_t capacity_of(AgentId bidder) const;

 private:
  /// The time that the slowest bidder promises for one operation, including its `slack`.
  double seconds_per_operation_ = 0;
  Duration margin_{};
  std::uint32_t doublings_ = 0;
  AgentsEstimate link_;
  std::uint64_t capacity_ = 0;
  /// The highest capacity in each group of the protocol `bidder`.
  std::vector<std::pair<AgentRange, std::uint32_t>> group_capacities_;
};

}  // namespace conclave
