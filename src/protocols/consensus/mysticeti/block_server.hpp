// How a validator of Mysticeti answers peers that lack blocks, within the limits of consensus/pacing.hpp.
#pragma once

#include "protocols/consensus/mysticeti/dag.hpp"
#include "protocols/consensus/mysticeti/messages.hpp"
#include "protocols/consensus/pacing.hpp"

namespace conclave {

class MysticetiBlockServer {
 public:
  /// `pacing` is borrowed. `round_trip` is that of the two most distant validators.
  MysticetiBlockServer(const RetransmitPacing& pacing, Duration round_trip)
      : pacing_(pacing), round_trip_(round_trip) {}

  /// Sends the requested blocks that the DAG has. Returns false if the peer needs discarded ones.
  bool answer(const View& view, const MysticetiDag& dag, AgentId peer, const MysticetiFetch& fetch, Outbox& out);
  /// Sends the validator's own latest block again, unless the first copy can still be under way.
  void repeat(const View& view, AgentId peer, const MysticetiBlockPtr& block, Time sent_at, Outbox& out);

 private:
  const RetransmitPacing& pacing_;
  Duration round_trip_;
  RecentAnswers answers_;
  RecentAnswers repetitions_;
};

}  // namespace conclave
