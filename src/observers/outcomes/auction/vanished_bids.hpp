// Finds the tasks that CBBA has allocated by rank, because the discount for a late arrival had rounded the winning bid
// to 0. The derived `half_life` cannot foresee bursts, faults or shared hosts, but a run shows their effect.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "core/advisory.hpp"
#include "core/checker.hpp"
#include "words/auction/bundle_stream.hpp"
#include "words/auction/events.hpp"

namespace conclave {

class VanishedBids {
 public:
  /// Borrows the roster.
  explicit VanishedBids(const Roster& roster) : roster_(roster) {}

  /// Takes the emitted events of the kinds BundlesBegun, BundleAgreed, BundleTaskWon and TaskLeft, and ignores others.
  void observe(const Event& event);

  std::vector<Advisory> notes(Time end) const;

 private:
  struct Tally {
    std::uint64_t wins = 0;
    std::uint64_t vanished = 0;
    /// The longest time for which one of the tasks with a vanished bid has waited, or was planned to wait.
    Duration longest_wait{};
  };

  void on_agreed(AgentId agent, const BundleAgreed& agreed);
  Tally& tally_of(AgentId agent) { return tallies_[roster_.group_of(agent).agents.first]; }

  const Roster& roster_;
  std::map<AgentId, std::shared_ptr<const BundlesBegun>> valuations_;  ///< Only those with a journey are kept.
  /// When each task with a vanished bid was won, by its holder and its number, until it is left.
  std::map<std::pair<AgentId, std::uint64_t>, Time> waiting_;
  std::map<AgentId, Tally> tallies_;  ///< The key is the first agent of a group.
};

}  // namespace conclave
