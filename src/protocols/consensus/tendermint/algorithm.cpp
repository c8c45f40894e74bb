// Algorithm 1 of the paper: whenever something has arrived, each rule looks whether it applies, and then does what the
// paper says.

#include <algorithm>
#include <functional>

#include "core/assert.hpp"
#include "core/quorum.hpp"
#include "protocols/consensus/tendermint/replica.hpp"

namespace conclave {

// Line 11: start a round.

void Tendermint::start_round(const View& view, std::uint32_t round, Outbox& out) {
  round_.enter(round);
  for (const Timer timer : {kPropose, kPrevote, kPrecommit}) out.cancel_timer({timer});
  announce_round(view, out);
}

void Tendermint::announce_round(const View& view, Outbox& out) const {
  out.emit(ViewEntered{.view = round_.number(), .leader = proposer(view, height_, round_.number())});
}

/// Lines 14 to 21. Round 0 begins when there is a request; a proposer that has nothing to propose waits like the rest.
/// The pause after a decision delays only this rule: as in CometBFT, a proposal that arrives earlier gets a prevote.
bool Tendermint::begin_round(const View& view, Outbox& out) {
  if (round_.begun() || round_.step() != Step::propose || (round_.number() == 0 && (pausing_ || !has_work())))
    return false;
  round_.begin();
  const bool proposes = proposer(view, height_, round_.number()) == view.self && (lock_.valid_value() || has_work());
  proposes ? propose(view, out) : out.set_timer({kPropose}, patience(options_.timeout_propose));
  return true;
}

void Tendermint::propose(const View& view, Outbox& out) {
  TendermintValuePtr value = lock_.valid_value();
  if (!value) {
    Batch batch{.requests = service_.batch(options_.batch, {}, adaptation_.batch_budget())};
    value = share(TendermintValue{.height = height_, .batch = share(std::move(batch)), .stage = wanted_stage()});
  }
  const TendermintProposalPtr proposal = view.crypto.sign(TendermintProposal{
      .height = height_, .round = round_.number(), .valid_round = lock_.valid_round(), .value = value});
  const Digest digest = value->digest();
  proposal->prevotes.open(digest, n_);
  proposal->precommits.open(digest, n_);
  if (view.disk) store_step(view, {.own_proposal = proposal}, out);
  emit_when_durable(view, Proposed{.view = round_.number(), .sequence = height_, .digest = digest}, out);
  out.broadcast(view.peers, proposal);
  stated_at_ = view.now;
  on_proposal(view, view.self, proposal, out);
}

Duration Tendermint::patience(std::optional<Duration> of_phase) const {
  const Duration grown = grown_timeout(of_phase.value_or(options_.timeout), options_.backoff, round_.number());
  return std::min(grown + options_.timeout_step * static_cast<std::int64_t>(round_.number()), options_.timeout_max);
}

/// Without a value it is a vote for nil, announced with a digest of zeros.
void Tendermint::vote(const View& view, TendermintPhase phase, std::optional<Digest> value, Outbox& out) {
  // A replica precommits no value without locking it.
  CONCLAVE_ASSERT(phase == TendermintPhase::prevote || !value || lock_.is_locked_on(*value, round_.number()));
  round_.note_vote(phase);
  if (only_follows(view)) return;
  const TendermintVotePtr vote = view.crypto.sign(
      TendermintVote{.phase = phase, .height = height_, .round = round_.number(), .value = std::move(value)});
  if (!vote->value) {
    const auto book = options_.nil_books->book_for(*vote, replicas_);
    current().tally(phase).hold_nil_book(book);
    vote->mark.set(book);
  } else if (const auto* proposed = current().find(*vote->value)) {
    vote->mark.set(proposed->book(phase));
  }

  if (view.disk) store_step(view, {.own_vote = vote}, out);
  emit_when_durable(view, vote->event(), out);
  out.broadcast(view.peers, vote);
  stated_at_ = view.now;
  view.disk ? unsynced_.add(view, vote, out) : on_vote(view, view.self, vote, out);
}

// The rules. Each looks whether it applies and then does what the paper says.

bool Tendermint::apply_a_rule(const View& view, Outbox& out) {
  return decide_precommitted(view, out) || skip_ahead(view, out) || begin_round(view, out) ||
         prevote_proposal(view, out) || handle_polka(view, out) || precommit_nil(view, out) ||
         skip_absent_proposer(view, out) || wait_for_votes(out);
}

/// Lines 22 and 28: prevote for a proposal that the lock allows.
bool Tendermint::prevote_proposal(const View& view, Outbox& out) {
  if (round_.step() != Step::propose || current().proposals.empty()) return false;
  const TendermintRound::Proposed& proposed = current().proposals.front();
  const std::optional<std::uint32_t> valid_round = proposed.proposal->valid_round;
  if (valid_round && rounds_[*valid_round].prevotes.weight(proposed.digest) < quorum_) return false;
  const bool lock_allows = lock_.allows(proposed.digest, valid_round);
  if (!proposed.valid()) refuse(view, proposed, proposed.fault, out);
  if (!lock_allows) refuse(view, proposed, "conflicts with the lock", out);
  out.cancel_timer({kPropose});
  vote(view, TendermintPhase::prevote, proposed.valid() && lock_allows ? std::optional(proposed.digest) : std::nullopt,
       out);
  return true;
}

/// Line 36: a polka locks the value, if it is not too late for that, and makes it the one to propose.
bool Tendermint::handle_polka(const View& view, Outbox& out) {
  TendermintRound& round = current();
  if (round_.step() == Step::propose || round.polka_handled) return false;
  const TendermintTally::Ballot* polka = round.prevotes.with(quorum_);
  if (!polka || !polka->value) return false;
  const TendermintRound::Proposed* proposed = round.find(*polka->value);
  if (!proposed || !proposed->valid()) return false;
  round.polka_handled = true;
  certify(view, TendermintPhase::prevote, round_.number(), *polka, out);
  lock_.note_polka(proposed->proposal->value, round_.number());
  if (round_.step() != Step::prevote) return true;
  lock_.lock(proposed->digest, round_.number());
  vote(view, TendermintPhase::precommit, proposed->digest, out);
  return true;
}

/// Line 44: a quorum does not want the proposal.
bool Tendermint::precommit_nil(const View& view, Outbox& out) {
  if (round_.step() != Step::prevote || current().prevotes.weight(std::nullopt) < quorum_) return false;
  vote(view, TendermintPhase::precommit, std::nullopt, out);
  return true;
}

/// Lines 57 and 65 without their timeouts. A round in which a quorum has precommitted nil decides nothing.
bool Tendermint::skip_absent_proposer(const View& view, Outbox& out) {
  if (!options_.skip_absent_leaders || !round_.begun()) return false;
  const AgentId leader = proposer(view, height_, round_.number());
  if (!absent_.contains(leader)) return false;
  if (round_.step() == Step::propose) {
    out.emit(LeaderSkipped{.view = round_.number(), .sequence = height_, .leader = leader});
    out.cancel_timer({kPropose});
    vote(view, TendermintPhase::prevote, std::nullopt, out);
    return true;
  }
  if (current().precommits.weight(std::nullopt) < quorum_) return false;
  start_round(view, round_.number() + 1, out);
  return true;
}

/// Lines 34 and 47: a quorum has voted, though not for the same: wait for the others, but not for ever.
bool Tendermint::wait_for_votes(Outbox& out) {
  TendermintRound& round = current();
  if (round_.step() == Step::prevote && !round.prevote_waited && round.prevotes.weight() >= quorum_) {
    round.prevote_waited = true;
    out.set_timer({kPrevote}, patience(options_.timeout_prevote));
  }
  if (!round.precommit_waited && round.precommits.weight() >= quorum_) {
    round.precommit_waited = true;
    out.set_timer({kPrecommit}, patience(options_.timeout_precommit));
  }
  return false;
}

/// Line 49: a quorum has precommitted a value, in whichever round.
bool Tendermint::decide_precommitted(const View& view, Outbox& out) {
  if (!round_changes_.take_possible_decision()) return false;

  for (auto& [number, round] : rounds_) {
    const TendermintTally::Ballot* ballot = round.precommits.with(quorum_);
    if (!ballot || !ballot->value) continue;
    const TendermintRound::Proposed* proposed = round.find(*ballot->value);
    if (!proposed || !proposed->valid()) continue;
    certify(view, TendermintPhase::precommit, number, *ballot, out);
    TendermintPast past{.round = number,
                        .value = proposed->proposal->value,
                        .voters = ballot->voters,
                        .precommits = round.precommits.only_book(),
                        .decision = nullptr};
    if (!past.precommits) {
      std::vector<TendermintVotePtr> votes = round.precommits.votes();
      std::erase_if(votes, [&](const TendermintVotePtr& vote) { return vote->value != ballot->value; });
      past.decision = share(TendermintDecision{.round = past.round,
                                               .value = past.value,
                                               .proof = view.crypto.prove(view.peers, votes, ProofForm::combined)});
    }
    decide(view, std::move(past), proposed->digest, out);
    return true;
  }
  return false;
}

void Tendermint::decide(const View& view, TendermintPast past, const Digest& digest, Outbox& out) {
  CONCLAVE_ASSERT(past.value->height == height_);  // heights are decided in order, each once
  out.emit(Decided{.view = past.round, .sequence = height_, .digest = digest});
  decide_change(*past.value, out);
  const TendermintRound::Proposed* proposed = current().find(digest);
  too_late_ = proposed ? proposed->tally(TendermintPhase::precommit) : 0;
  late_prevotes_ = proposed ? proposed->tally(TendermintPhase::prevote) : 0;
  Outbox replies;
  service_.execute(view, past.round, height_, digest, past.value->batch->requests, view.disk ? replies : out);
  put_unheld(view, replies, out);
  // The view is 0, because replicas may decide one value in different rounds.
  transfer_.executed(height_, 0, digest, service_, validators_ ? validators_->changes() : std::vector<std::uint64_t>());
  history_.push_back(std::move(past));
  // The last decision stays: fewer than f + 1 replicas may know it, so no snapshot can replace it.
  const std::uint64_t kept = std::max<std::uint64_t>(transfer_.decisions_to_keep(view.now, height_), 1);
  while (history_.size() > kept) history_.pop_front();
  if (view.disk) store_decision(view, digest, out);
  start_height(view, height_ + 1, out);
  pausing_ = pauses_;
  if (pausing_) out.set_timer({kCommitPause}, options_.timeout_commit);
}

void Tendermint::start_height(const View& view, std::uint64_t height, Outbox& out) {
  height_ = height;
  if (validators_) apply_validators(out);
  later_.erase(later_.begin(), later_.lower_bound(height_));
  auto next = later_.extract(height_);
  rounds_ = next ? std::move(next.mapped()) : TendermintRounds{};
  round_changes_.on_possible_decision();
  lock_ = {};
  stored_ = {};
  furthest_.assign(n_, 0);
  furthest_of_all_ = 0;
  out.cancel_timer({kAsk});
  asking_ = false;
  gossip_attempts_ = 0;
  behind_ = !later_.empty();
  start_round(view, 0, out);
}

/// Line 55: f + 1 are in a later round, so an honest one is.
bool Tendermint::skip_ahead(const View& view, Outbox& out) {
  for (auto round = rounds_.rbegin(); round != rounds_.rend() && round->first > round_.number(); ++round) {
    if (round->second.heard_weight < witness_) continue;
    start_round(view, round->first, out);
    return true;
  }
  // Rounds too far ahead to be kept: who has fallen so far behind goes where f + 1 have got to at least.
  if (furthest_of_all_ <= round_.number() + kRoundsAheadMax) return false;
  const std::uint32_t reached = furthest_witnessed();
  if (reached <= round_.number() + kRoundsAheadMax) return false;
  start_round(view, reached, out);
  return true;
}

/// The highest round beyond those kept that replicas with the weight `witness_` have reached; 0 if there is none.
std::uint32_t Tendermint::furthest_witnessed() const {
  std::map<std::uint32_t, std::uint64_t, std::greater<>> weights;  // by round
  for (std::uint32_t rank = 0; rank < n_; rank++)
    if (furthest_[rank] > round_.number() + kRoundsAheadMax) weights[furthest_[rank]] += stake_.weight(rank);
  std::uint64_t sum = 0;
  for (const auto& [round, weight] : weights) {
    sum += weight;
    if (sum >= witness_) return round;
  }
  return 0;
}

// Timeouts: lines 57, 61 and 65.

void Tendermint::on_timer(const View& view, Timer timer, Outbox& out) {
  if (timer == kAsk) return ask(view, out);
  if (timer == kCommitPause) return void(pausing_ = false);
  if (timer == kChange) return await_change(view, out);
  if (timer == kReconnection) {
    if (reconnection_.on_timer(height_ - 1, !asking_, out)) ask(view, out);
    return;
  }
  if (timer == kTransfer) return transfer_.on_timer(view, height_ - 1, out);
  const bool late = (timer == kPropose && round_.step() == Step::propose) ||
                    (timer == kPrevote && round_.step() == Step::prevote) || timer == kPrecommit;
  if (!late) return;
  constexpr std::string_view kPhases[] = {"propose", "prevote", "precommit"};
  out.emit(PhaseTimedOut{.phase = std::string(kPhases[timer]), .view = round_.number(), .sequence = height_});
  if (timer == kPropose) absent_.on_timeout(proposer(view, height_, round_.number()));
  if (timer == kPropose) vote(view, TendermintPhase::prevote, std::nullopt, out);
  if (timer == kPrevote) vote(view, TendermintPhase::precommit, std::nullopt, out);
  if (timer == kPrecommit) start_round(view, round_.number() + 1, out);
}

void Tendermint::certify(const View& view, TendermintPhase phase, std::uint32_t round,
                         const TendermintTally::Ballot& ballot, Outbox& out) const {
  out.emit(Certified{.phase = std::string(name(phase)),
                     .view = round,
                     .sequence = height_,
                     .digest = *ballot.value,
                     .group_first = view.peers.first,
                     .voters = ballot.voters.words()});
}

void Tendermint::refuse(const View& view, const TendermintRound::Proposed& proposed, std::string reason,
                        Outbox& out) const {
  out.emit(ProposalRefused{.proposer = proposer(view, height_, round_.number()),
                           .view = round_.number(),
                           .sequence = height_,
                           .digest = proposed.digest,
                           .reason = std::move(reason)});
}

}  // namespace conclave
