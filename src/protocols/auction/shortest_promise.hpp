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
  /// A lower bound, which is 0 if some bidders run another protocol than `bidder`.
  Duration of(const AuctionTask& task) const;

 private:
  struct Bidders {
    AgentRange agents;
    Factor slack;
    Duration margin;
    std::vector<std::uint64_t> speeds{};  ///< by rank
    std::multiset<std::uint64_t> sorted_speeds{};
  };
  std::vector<Bidders> groups_;
};

}  // namespace conclave
