// Tendermint with a disk, under the rules of consensus/persistence.hpp:
//
//   record                        written when the replica    synced before it sends
//   tendermint_stored_step        proposes or votes           that proposal or vote
//   a decision with its proof     decides                     its first statement of the next height
//   state_content                 takes a snapshot            (with the last decision, it replaces the log)
//
// A decision therefore takes three syncs in sequence: proposal, prevote and precommit. The round and the step follow
// from the replica's last statement, and the lock from its last precommit for a value.
//
// Liveness needs the messages that led to each statement as well. A Byzantine replica does not repeat its votes. After
// a restart of all replicas, no peer could otherwise see the polka behind a lock, or the precommits that ended a round.

#include <cstddef>
#include <utility>
#include <vector>

#include "protocols/consensus/tendermint/replica.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {

// Writing. Each function requires a disk.

/// Adds the messages that are not on disk yet to the step, and marks them as written.
void Tendermint::collect_unstored(TendermintStoredStep& step) {
  for (const auto& [number, round] : rounds_) {
    for (const TendermintRound::Proposed& proposed : round.proposals)
      if (stored_.proposals.emplace(number, proposed.digest).second) step.proposals.push_back(proposed.proposal);
    for (const TendermintPhase phase : {TendermintPhase::prevote, TendermintPhase::precommit}) {
      const TendermintTally& tally = round.tally(phase);
      std::size_t& written = stored_.votes[number][static_cast<std::size_t>(phase)];
      if (written == tally.vote_count()) continue;
      const std::vector<TendermintVotePtr> votes = tally.votes();
      step.votes.insert(step.votes.end(), votes.begin() + static_cast<std::ptrdiff_t>(written), votes.end());
      written = votes.size();
    }
  }
}

void Tendermint::store_step(const View& view, TendermintStoredStep step, Outbox& out) {
  collect_unstored(step);
  if (step.own_proposal) stored_.proposals.emplace(round_.number(), step.own_proposal->value->digest());
  Disk disk(view, out);
  disk.write(std::move(step));
  disk.barrier();
}

/// Requires that the current height is the last one of the history.
void Tendermint::store_decision(const View& view, const Digest& digest, Outbox& out) {
  const TendermintDecisionPtr& decision = proven(view, history_.back());
  Disk disk(view, out);
  if (transfer_.snapshot_height() == height_) {
    disk.compact({transfer_.stored_snapshot(false), decision});
  } else if (stored_.proposals.contains({decision->round, digest})) {
    disk.write(TendermintStoredDecision{.round = decision->round, .value = digest, .proof = decision->proof});
  } else {
    disk.write(decision);
  }
  if (only_follows(view)) disk.barrier();  // it makes no statement that would sync the decision
}

// Recovery.

void Tendermint::recover(const View& view, Outbox& out) {
  std::vector<const TendermintStoredStep*> steps;  // the steps of the last height
  replay_without_output(view, out, [&](const View& diskless, Outbox& effects) {
    for (const RecordPtr& record : view.disk->recovered()) {
      if (const auto* step = record->as<TendermintStoredStep>()) {
        if (restore_step(diskless, *step, effects)) steps.push_back(step);
      } else if (restore_height(diskless, record, effects)) {
        steps.clear();
      }
    }
  });

  pausing_ = false;  // the replay has set no timer
  TendermintStoredStep already_stored;
  collect_unstored(already_stored);
  restore_valid_value();

  out.emit(LogRecovered{.sequence = stored_.proposals.empty() ? height_ - 1 : height_});
  Disk(view, out).barrier();

  // The statements of the current round may not have left before the crash.
  for (const TendermintStoredStep* step : steps) {
    if (step->own_proposal && step->own_proposal->round == round_.number() && round_.step() != Step::precommit)
      out.broadcast(view.peers, step->own_proposal);
    if (!step->own_vote) continue;
    emit_when_durable(view, step->own_vote->event(), out);
    if (step->own_vote->round == round_.number()) out.broadcast(view.peers, step->own_vote);
    unsynced_.add(view, step->own_vote, out);
  }
}

/// Returns false for a step of another height, which only the shared disk of Byzantine twins can hold.
bool Tendermint::restore_step(const View& view, const TendermintStoredStep& step, Outbox& out) {
  const TendermintVotePtr& own = step.own_vote;
  if ((own ? own->height : step.own_proposal->height) != height_) return false;

  if (own) {
    round_.restore_vote(own->round, own->phase);
  } else {
    round_.restore_proposal(step.own_proposal->round);
  }
  if (round_.step() == Step::precommit && own->value) lock_.lock(*own->value, round_.number());

  for (const TendermintVotePtr& vote : step.votes) on_vote(view, view.self, vote, out);
  for (const TendermintProposalPtr& proposal : step.proposals) on_proposal(view, view.self, proposal, out);
  on_proposal(view, view.self, step.own_proposal, out);
  return true;
}

/// Restores a snapshot or a decision. Returns true if a new height begins.
bool Tendermint::restore_height(const View& view, const RecordPtr& record, Outbox& out) {
  if (const auto* stored = record->as<StateContent>()) {
    transfer_.restore(stored->snapshot, out);
    service_.restore(*stored->snapshot->state);
    restore_changes(*stored->snapshot);
    start_height(view, stored->snapshot->height + 1, out);
    return true;
  }

  TendermintDecisionPtr decision;
  if (const auto* stored = record->as<TendermintStoredDecision>()) {
    const TendermintRound::Proposed* proposed = rounds_[stored->round].find(stored->value);
    if (!proposed) return false;
    decision =
        share(TendermintDecision{.round = stored->round, .value = proposed->proposal->value, .proof = stored->proof});
  } else if (record->as<TendermintDecision>()) {
    decision = std::static_pointer_cast<const TendermintDecision>(record);
  } else {
    return false;
  }

  TendermintPast past{
      .round = decision->round, .value = decision->value, .voters = {}, .precommits = nullptr, .decision = decision};
  if (decision->value->height == height_) {
    decide(view, std::move(past), decision->value->digest(), out);
    return true;
  }
  if (decision->value->height + 1 == height_ && history_.empty()) history_.push_back(std::move(past));
  return false;
}

/// Restores the value of the latest polka, as line 36 would have set it.
void Tendermint::restore_valid_value() {
  for (const auto& [number, round] : rounds_) {
    if (number > round_.number() || (number == round_.number() && round_.step() == Step::propose)) return;
    const TendermintTally::Ballot* polka = round.prevotes.with(quorum_);
    const TendermintRound::Proposed* proposed = polka && polka->value ? round.find(*polka->value) : nullptr;
    if (proposed && proposed->valid()) lock_.note_polka(proposed->proposal->value, number);
  }
}

}  // namespace conclave
