// Records whether the rounds that a Tendermint replica holds have changed. A height can have as many failed rounds as
// there are faulty replicas, so a step must not search them all when nothing relevant has arrived.
#pragma once

#include <cstddef>
#include <utility>

namespace conclave {

/// It may report a change that has added nothing, such as a duplicate, but it misses none.
class TendermintRoundChanges {
 public:
  /// A vote has arrived that cannot complete a decision.
  void on_vote() { is_listed_ = false; }
  /// A proposal or a precommit for a value has arrived, or a height has begun with the messages that were kept for it.
  void on_possible_decision() {
    is_listed_ = false;
    may_decide_ = true;
  }
  /// Returns true if the rounds must be searched for a decision, and then false until the next possible decision.
  bool take_possible_decision() { return std::exchange(may_decide_, false); }

  /// The replica has built a status from this many rounds.
  void on_listed(std::size_t rounds) {
    is_listed_ = true;
    listed_rounds_ = rounds;
  }
  /// True if the latest status still describes the rounds. Their number is needed, because a status lists empty ones.
  bool is_listed(std::size_t rounds) const { return is_listed_ && listed_rounds_ == rounds; }

 private:
  bool may_decide_ = false;
  bool is_listed_ = false;
  std::size_t listed_rounds_ = 0;
};

}  // namespace conclave
