// The shortest time that any bidder could promise for a task, which tells when a task can no longer meet its `due`.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "protocols/auction/auction_options.hpp"

namespace conclave {

/// The computing time that a bidder allows for the task. Requires a positive `speed`, in operations per second.
Duration promised_work(const AuctionTask& task, std::uint64_t speed, Factor slack);

class ShortestPromise {
 public:
  /// Requires that the groups of bidders exist. It knows no bidder unless a task has `due`.
  ShortestPromise(const AuctioneerOptions& options, const Deployment& deployment);

  /// A bidder counts with the speed of its options or its host until it declares one, which is lower on a shared host.
  void note_speed(AgentId bidder, Millionths declared);
  /// Returns a lower bound of all promises, which is 0 if some bidders run another protocol than `bidder`.
  Duration of(const AuctionTask& task) const;
  /// False if the scenario does not declare how all bidders make their promises.
  bool is_known() const { return !groups_.empty(); }
  /// The longest computation that a promise can stand for, without `slack` and `margin`. Requires is_known().
  Duration computing_time(Duration promise) const;
  /// The longest promise that stands for at most this computing time. Requires is_known().
  Duration promise_for(Duration computing) const;

 private:
  struct Bidders {
    AgentRange agents;
    Factor slack;
    Duration margin;
    /// The speed of each bidder in operations per second, by the bidder's rank.
    std::vector<std::uint64_t> speeds{};
    std::multiset<std::uint64_t> sorted_speeds{};
  };
  std::vector<Bidders> groups_;
  /// The smallest `slack` of all groups, but at least 1.
  Millionths least_slack_ = kOne;
  Duration least_margin_{};
};

}  // namespace conclave
