// Answers the peers of a Mysticeti validator that lack blocks, within the limits of consensus/pacing.hpp.
#pragma once

#include <cstdint>
#include <map>

#include "protocols/consensus/mysticeti/dag.hpp"
#include "protocols/consensus/mysticeti/messages.hpp"
#include "protocols/consensus/pacing.hpp"

namespace conclave {

class MysticetiBlockServer {
 public:
  /// `pacing` is borrowed. `round_trip` is that of the two most distant validators.
  MysticetiBlockServer(const RetransmitPacing& pacing, Duration round_trip)
      : pacing_(pacing), round_trip_(round_trip) {}

  /// The blocks that a peer still lacks after an answer.
  struct Remainder {
    /// True if the peer needs blocks or operations that this validator does not keep.
    bool discarded = false;
    /// The size of the whole blocks that did not fit into the answer.
    std::uint64_t bytes = 0;
  };
  /// Sends the requested blocks that the DAG has, and only the headers of those up to the slot `executed`.
  /// An answer delays the next block, so a validator that is `backlogged` with transactions sends less of a gap.
  Remainder answer(const View& view, const MysticetiDag& dag, AgentId peer, const MysticetiFetch& fetch,
                   std::uint64_t executed, bool backlogged, Outbox& out);
  /// Sends the validator's own latest block again, unless the first copy can still be under way.
  void repeat(const View& view, AgentId peer, const MysticetiBlockPtr& block, Time sent_at, Outbox& out);

  /// The last round up to `wanted` that no replaying peer needs. Peers more than `lag_max` rounds before `wanted` are
  /// given up.
  std::uint64_t discardable(Time now, std::uint64_t wanted, std::uint64_t lag_max);

 private:
  struct Replay {
    std::uint64_t reached;
    Time abandoned_at;
  };

  const RetransmitPacing& pacing_;
  Duration round_trip_;
  RecentAnswers answers_;
  RecentAnswers repetitions_;
  std::map<AgentId, Replay> replays_;
};

}  // namespace conclave
