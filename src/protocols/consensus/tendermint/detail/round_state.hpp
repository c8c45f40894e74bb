// The current round of a Tendermint replica, and how far the replica has come in it: the paper's round and step. The
// messages that it has received for a round are in a TendermintRound.
#pragma once

#include <cstdint>

#include "core/assert.hpp"
#include "protocols/consensus/tendermint/messages.hpp"

namespace conclave {

/// Guarantees that the replica prevotes at most once in a round, and then precommits at most once.
class TendermintRoundState {
 public:
  enum class Step { propose, prevote, precommit };

  std::uint32_t number() const { return number_; }
  /// The phase of the replica's latest vote in this round, or `propose` before its first.
  Step step() const { return step_; }
  /// True if the replica has proposed in this round, or has begun to wait for the proposal.
  bool begun() const { return begun_; }

  /// Lines 12 and 13. The number starts again at 0 with each height.
  void enter(std::uint32_t number) {
    number_ = number;
    step_ = Step::propose;
    begun_ = false;
  }
  /// Lines 14 to 21: the replica proposes, or sets the timer for the proposal.
  void begin() {
    CONCLAVE_ASSERT(!begun_ && step_ == Step::propose);
    begun_ = true;
  }
  void note_vote(TendermintPhase phase) {
    CONCLAVE_ASSERT(step_ == (phase == TendermintPhase::prevote ? Step::propose : Step::prevote));
    step_ = step_after(phase);
  }
  /// A restart has lost the timer for the proposal, so the round must begin again. The votes stay cast.
  void forget_beginning() { begun_ = false; }

  /// Takes the replica's own proposal from the disk. It asserts no order, because Byzantine twins share a disk.
  void restore_proposal(std::uint32_t number) {
    enter(number);
    begun_ = true;
  }
  /// Takes one of the replica's own votes from the disk.
  void restore_vote(std::uint32_t number, TendermintPhase phase) {
    restore_proposal(number);
    step_ = step_after(phase);
  }

 private:
  static Step step_after(TendermintPhase phase) {
    return phase == TendermintPhase::prevote ? Step::prevote : Step::precommit;
  }

  std::uint32_t number_ = 0;
  Step step_ = Step::propose;
  bool begun_ = false;
};

}  // namespace conclave
