// CometBFT's weighted round robin ("Proposer Selection Procedure" of its specification) for a fixed set of members.
// In each turn every priority grows by its member's weight. The member with the highest priority leads, and the total
// weight is subtracted from its priority. Priorities start at 0, and the lowest rank wins a tie.
//
// Each turn costs O(n), so all replicas of a group share one object.
//
// Round r of Tendermint's height h is turn h - 1 + r.
#pragma once

#include <cstdint>
#include <mutex>
#include <vector>

namespace conclave {

class ProposerPriorities {
 public:
  /// The order starts again after this many turns, so that any turn can be computed in bounded time and memory.
  static constexpr std::uint64_t kTurnsMax = std::uint64_t{1} << 22;

  /// Requires a total between 1 and kTotalStakeMax.
  explicit ProposerPriorities(std::vector<std::uint64_t> weights);

  /// The rank of the leader. Turns count from 0, and each is computed once, in O(n). Thread-safe.
  std::uint32_t leader(std::uint64_t turn);

 private:
  __extension__ using Priority = __int128;

  void add_turn();

  const std::vector<std::uint64_t> weights_;
  const std::uint64_t total_;
  const std::uint64_t period_;
  std::mutex mutex_;
  std::vector<Priority> priorities_;
  std::vector<std::uint32_t> leaders_;  ///< the leader's rank in each turn that has been computed
};

}  // namespace conclave
