// The choice of the bidders that a call goes to, for an auctioneer with `invite`.
//
// A call goes to a random sample of the bidders that hold no contract of this auctioneer. If those are too few, the
// bidders with the fewest contracts fill it up, because they may have room for more.
//
// A sample can miss the few bidders that would take a task. So a task makes a pass through the market: a bidder that
// was invited and was not busy, but did not take the task, comes last in the task's further samples. The pass is over
// when no other bidders are left, and only then is as much known as after one call to all. Busy bidders stay in the
// pass, so that its last call shows whether the task can wait for one of them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "core/ids.hpp"
#include "core/random.hpp"
#include "protocols/auction/selling/session.hpp"

namespace conclave {

class Invitations {
 public:
  /// `bidders` are in ascending order. Requires size > 0.
  Invitations(const std::vector<AgentRange>& bidders, std::uint32_t size, Stream draws);

  void note_award(AgentId bidder);
  /// Requires that the bidder holds a contract.
  void note_contract_end(AgentId bidder);

  /// Returns the bidders that a new auction invites, in ascending order. Returns none if the sample would include every
  /// bidder that the auction does not exclude.
  std::vector<AgentId> sample(const Session& session) const;

  /// Takes an auction that has awarded this task to nobody. Returns true if the task's pass has advanced and is not
  /// over, so that another call should follow at once.
  bool continue_pass(const Session& session, std::uint64_t task);
  /// True if this auction and the task's pass have not heard every bidder.
  bool has_unheard_bidders(const Session& session, std::uint64_t task) const;
  /// The task's next call begins a new pass, unless bidders are left in this one.
  void restart_pass_if_over(const Session& session, std::uint64_t task);
  /// The number of times that continue_pass() has returned true for the task.
  std::uint32_t further_samples(std::uint64_t task) const;
  void forget(std::uint64_t task) { passes_.erase(task); }

 private:
  struct Pass {
    /// The bidders that were invited, were not busy, and did not take the task.
    std::set<AgentId> passed{};
    /// One of them did not answer.
    bool has_silent = false;
    std::uint32_t further_samples = 0;
  };

  const Pass& pass_of(std::uint64_t task) const;
  bool is_over(const Pass& pass, const Session& session) const;
  std::size_t position(AgentId bidder) const;
  std::vector<AgentId> sample_free_bidders(const Session& session, const Pass& pass) const;
  std::vector<AgentId> sample_by_rank(const Session& session, const Pass& pass) const;

  const std::uint32_t size_;
  const Stream draws_;
  std::vector<AgentId> bidders_;
  /// The number of this auctioneer's contracts that each of `bidders_` holds.
  std::vector<std::uint32_t> contracts_;
  /// The number of bidders that hold a contract.
  std::size_t holders_ = 0;
  /// The pass of each open task that a sample has not taken, by the task's number.
  std::map<std::uint64_t, Pass> passes_;
};

}  // namespace conclave
