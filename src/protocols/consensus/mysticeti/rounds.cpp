// Decides when a validator of Mysticeti makes its next block. It needs
//
//   - a reason: a request that is not executed, or another validator's block of that round, so an idle group is silent;
//   - a quorum of blocks of the previous round;
//   - the blocks of that round's leaders, and the votes for the leaders of the round before, or else a timeout.
//
// The authors' validators make blocks forever, but a simulation should end when its work is done. The price is that an
// idle group needs one more message delay for its first request.

#include <algorithm>
#include <string>
#include <utility>

#include "protocols/consensus/mysticeti/linearizer.hpp"
#include "protocols/consensus/mysticeti/validator.hpp"
#include "protocols/consensus/persistence.hpp"
#include "words/consensus/dag_events.hpp"

namespace conclave {

bool Mysticeti::busy() const {
  return transactions_.waiting() || service_.waiting() || dag_.has_unordered_requests();
}

/// A lagging validator leaves out only rounds whose blocks could vote for or certify no undecided slot. If it jumped
/// to the highest round, those slots might never get a quorum of certificates.
std::uint64_t Mysticeti::next_round() const {
  return std::max(own_round_ + 1, schedule_.round_of(committer_.next_slot()));
}

/// True if an honest validator is so far ahead that a block of this round would be collected on arrival.
bool Mysticeti::far_behind(std::uint64_t round) const {
  const Stake& stake = schedule_.stake();
  std::uint64_t ahead = 0;
  for (std::uint32_t rank = 0; rank < validators_.count; rank++)
    if (fetcher_.received(rank) > round + options_.gc_depth) ahead += stake.weight(rank);
  return ahead >= stake.witness();
}

/// A slot that a block of this round would fail to vote for or to certify, although waiting could change that.
std::optional<std::uint64_t> Mysticeti::awaited_slot(std::uint64_t round) const {
  if (round == 1) return std::nullopt;

  // The block votes for the leaders of the previous round.
  const auto expected = [&](std::uint32_t rank) {
    return rank != self_ && !absent_.contains(validators_[rank]) && dag_.latest(rank) < round - 1;
  };
  for (std::uint64_t slot = schedule_.first_slot(round - 1); slot <= schedule_.last_slot(round - 1); slot++)
    if (expected(schedule_.leader(slot))) return slot;

  // It certifies the leaders of the round before, for which it needs a quorum of votes.
  if (round == 2) return std::nullopt;
  const Stake& stake = schedule_.stake();
  for (std::uint64_t slot = schedule_.first_slot(round - 2); slot <= schedule_.last_slot(round - 2); slot++) {
    std::uint64_t votes = committer_.most_votes(slot);
    if (votes >= stake.quorum()) continue;
    for (std::uint32_t rank = 0; rank < validators_.count; rank++)
      if (expected(rank)) votes += stake.weight(rank);
    if (votes >= stake.quorum()) return slot;
  }
  return std::nullopt;
}

/// True if a block of this round arrives within `timeout` after the validator has left that round. Waiting for the
/// author of a later one would only time out again.
bool Mysticeti::timely(const View& view, std::uint64_t round) {
  for (; !recent_.empty() && view.now - recent_.front().at >= options_.timeout; recent_.pop_front())
    overdue_round_ = recent_.front().round;
  return round >= overdue_round_;
}

/// Makes the next block if its conditions hold, and returns true if it has.
bool Mysticeti::try_new_block(const View& view, Outbox& out) {
  const std::uint64_t round = next_round();
  if (unsynced_ || !dag_.has_quorum(round - 1) || !(busy() || dag_.highest() >= round)) return false;

  if (!dag_.has_quorum(round)) {  // otherwise the others have done the waiting
    if (wait_ != LeaderWait::expired && awaited_slot(round)) {
      if (std::exchange(wait_, LeaderWait::running) == LeaderWait::not_begun)
        out.set_timer({kLeader}, options_.timeout);
      return false;
    }
    if (delaying_) return false;
  }

  if (far_behind(round)) return false;
  if (std::exchange(wait_, LeaderWait::not_begun) == LeaderWait::running) out.cancel_timer({kLeader});
  make_block(view, round, out);
  return true;
}

/// In the authors' implementation, validators do not wait for a leader without a connection. With
/// `skip_absent_leaders`, a timeout takes the place of the lost connection.
void Mysticeti::on_leader_timeout(Outbox& out) {
  wait_ = LeaderWait::expired;
  const std::uint64_t round = next_round();
  const std::optional<std::uint64_t> slot = awaited_slot(round);
  if (!slot) return;

  const std::uint64_t of_round = schedule_.round_of(*slot);
  out.emit(PhaseTimedOut{.phase = of_round + 1 == round ? "leader" : "vote", .view = of_round, .sequence = *slot});
  for (std::uint32_t rank = 0; rank < validators_.count; rank++)
    if (dag_.latest(rank) < round - 1) absent_.on_timeout(validators_[rank]);
}

/// A validator that is catching up cannot see how far ahead the others are. Once its requests have missed the horizon,
/// it makes empty blocks until one of them is ordered. Otherwise it would fill its link with copies that come too late.
void Mysticeti::make_block(const View& view, std::uint64_t round, Outbox& out) {
  const ByteBudget budget = adaptation_.batch_budget();
  const MysticetiBundle* bundle = lagging_ ? nullptr : transactions_.bundle(view, budget, in_blocks_, service_);
  own_ = view.crypto.sign(
      MysticetiBlock{.round = round,
                     .author = self_,
                     .slot = schedule_.slot_led_by(self_, round),
                     .parents = dag_.take_parents(round, last_collected_round(round, options_.gc_depth)),
                     .requests = service_.batch(lagging_ ? 0 : options_.batch, in_blocks_, budget)});

  own_round_ = round;
  backlogged_ = transactions_.waiting();
  recent_.push_back({round, view.now});
  out.emit(ViewEntered{.view = round, .leader = validators_[schedule_.leader(schedule_.first_slot(round))]});

  delaying_ = options_.round_delay > Duration::zero();
  if (delaying_) out.set_timer({kRoundDelay}, options_.round_delay);
  fetcher_.on_progress();

  if (view.disk) store_own_block(view, bundle, out);
  publish(view, out);
}

/// With a disk, the block leaves and enters the validator's own DAG when it is durable.
void Mysticeti::publish(const View& view, Outbox& out) {
  if (view.disk) await_sync(view, out);
  const MysticetiBlockPtr block = own_;
  transactions_.issue(view, block->requests, out);

  DagBlockMade made{.round = block->round, .digest = block->ref().digest, .requests = block->requests.size()};
  for (const MysticetiRef& parent : block->parents_in(block->round - 1)) made.parents.push_back(parent.author);
  made.older_parents = block->parents.size() - made.parents.size();
  emit_when_durable(view, std::move(made), out);
  report_votes(view, *block, out);

  out.broadcast(validators_, block);
  own_sent_at_ = view.now;
  if (!view.disk) admit(view, block, view.self, false, out);
}

/// Reports the proposals, votes and certificates in the block to the checkers.
void Mysticeti::report_votes(const View& view, const MysticetiBlock& block, Outbox& out) const {
  const auto report = [&](const char* phase, std::uint64_t round, std::uint64_t slot, const Digest& digest) {
    emit_when_durable(view, Voted{.phase = phase, .view = round, .sequence = slot, .digest = digest}, out);
  };

  const std::uint64_t round = block.round;
  const Digest digest = block.ref().digest;
  report("block", round, 0, digest);
  for (std::uint64_t slot = schedule_.first_slot(round); slot <= schedule_.last_slot(round); slot++)
    if (schedule_.leader(slot) == self_)
      emit_when_durable(view, Proposed{.view = round, .sequence = slot, .digest = digest}, out);

  if (round < 2) return;
  for (std::uint64_t slot = schedule_.first_slot(round - 1); slot <= schedule_.last_slot(round - 1); slot++)
    for (const MysticetiRef& voted : committer_.votes_of(block, slot)) report("vote", round - 1, slot, voted.digest);

  if (round < 3 || round - 2 <= dag_.collected() || dag_.first_missing(block) < block.parents.size()) return;
  for (std::uint64_t slot = schedule_.first_slot(round - 2); slot <= schedule_.last_slot(round - 2); slot++)
    if (const auto certified = committer_.certified_by(dag_, block, slot))
      report("certificate", round - 2, slot, *certified);
}

}  // namespace conclave
