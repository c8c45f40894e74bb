// Tendermint: Buchman, Kwon, Milosevic, "The latest gossip on BFT consensus", 2018, algorithm 1. Names are the paper's,
// and the rules carry its line numbers.
//
// n >= 3f + 1 replicas decide one height after the other, each in rounds until one succeeds. The proposer of a round is
// height + round mod n, so everybody's turn comes. With stake, a quorum is more than two thirds of the voting power,
// f + 1 stands for more than one third, and proposers follow CometBFT's priorities
// (core/groups/proposer_priorities.hpp).
//
//   proposer              all                        all
//      |---- proposal ---->|                          |
//      |                   |<------ prevote --------->| all to all: the value, or nil if it is unacceptable or late
//      |                   |                          | polka: a quorum of prevotes for one value: lock it
//      |                   |<----- precommit -------->| all to all: the value that one is locked on, or nil
//      |                   |                          | a quorum of precommits for one value: decide
//
// Why it is safe. A replica votes once in a phase of a round, and two quorums share an honest replica, so a round has
// at most one polka. When a value is decided in a round, n - 2f honest replicas and more are locked on it; in later
// rounds they prevote nothing else, so nothing else gets a polka, and without one nobody locks or precommits it. A lock
// yields only to a polka of a later round, which then cannot have been for another value.
//
// Why it is live. A polka that one honest replica has seen reaches all: they keep its value as *valid*, and the next
// proposer proposes it with the round of the polka, which unlocks who was locked before. Timeouts grow with the round,
// so that some round outlasts the message delays.
//
// The paper assumes that messages gossip until they reach all. Here everyone sends to everyone, and who is stuck for a
// while tells some peers what it has heard of the height; they send what it lacks, votes of others included, or the
// decisions that it has missed. So a vote that a liar shows to one replica alone reaches the others too.
//
// A height begins when somebody wants something. Messages of a decision without faults: n - 1 proposals, n (n - 1)
// prevotes, n (n - 1) precommits; three message delays.
//
// The chapters:
//
//   tendermint.cpp   what arrives is checked and kept
//   options.cpp      the options, and the defaults that follow from the deployment
//   algorithm.cpp    what follows from it: the rules of algorithm 1, in the paper's order
//   gossip.cpp       what a replica lacks
//   persistence.cpp  what a replica writes to its disk, and how it restarts from it
//   reconfiguration.cpp  how the validators change
//   evidence.cpp     what proves that somebody lies
//   detail/round_state.hpp  the round and the step, which allow one vote in each phase
//   detail/lock.hpp  the locked and the valid value, and the prevotes that the lock allows
//   detail/nil_books.hpp, detail/round_changes.hpp  keep failed rounds cheap, and change no result

#include <algorithm>
#include <array>

#include "core/catalog.hpp"
#include "core/groups/execution.hpp"
#include "core/promises.hpp"
#include "core/quorum.hpp"
#include "core/timer_names.hpp"
#include "protocols/consensus/admission.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/resilience.hpp"
#include "protocols/consensus/tendermint/replica.hpp"

namespace conclave {

Tendermint::Tendermint(const Options& options, const Deployment& deployment)
    : replicas_(deployment.group.agents),
      n_(replicas_.count),
      f_(options.f.value_or(most_faulty(n_))),
      validators_(deployment.group.plan ? std::make_unique<TendermintValidators>(deployment.group.plan) : nullptr),
      stake_(validators_ ? validators_->stake(1) : Stake(deployment.group)),
      quorum_(stake_.quorum()),
      witness_(stake_.witness(f_)),
      options_(options),
      pauses_(options.timeout_commit > Duration::zero() || execution_of(deployment.estimate, deployment.group)),
      context_(options.context.make(deployment)),
      pacing_(options.retransmit, options.gossip, deployment, deployment.group),
      adaptation_(options.batch_bytes, options.adapt_batches, options.timeout_propose.value_or(options.timeout),
                  deployment),
      rotation_(n_ - 1),
      furthest_(n_, 0),
      service_(options.reply),
      absent_(options.skip_absent_leaders, replicas_, deployment.self),
      accusations_(deployment),
      transfer_({f_, options.history, options.state, {kTransfer}}, pacing_, deployment) {}

void Tendermint::step(const View& view, const Input& input, Outbox& out) {
  match(
      input,
      [&](const Start&) {
        if (restarts_from_disk(view)) recover(view, out);
        behind_ = view.now > kStartOfRun;  // the others may have started without it
        announce_round(view, out);
        await_change(view, out);
      },
      [&](const Message& message) { hear(view, message, out); },
      [&](const TimerFired& timer) { on_timer(view, static_cast<Timer>(timer.key.name), out); },
      [&](const WorkFinished& sync) {
        on_vote(view, view.self, std::static_pointer_cast<const TendermintVote>(unsynced_.take(sync)), out);
      },
      [&](const Restarted&) { on_restart(view, out); });
  while (apply_a_rule(view, out)) continue;
  keep_asking(out);
  adaptation_.record(view, input, pacing_, out);
  pacing_.record(view, out);
}

void Tendermint::hear(const View& view, const Message& message, Outbox& out) {
  if (message.body->as<ClientRequest>()) {
    return on_request(view, message.from, std::static_pointer_cast<const ClientRequest>(message.body), out);
  }
  if (!view.peers.contains(message.from)) return;
  absent_.on_message(message.from);
  const bool handled = dispatch<TendermintVote, TendermintProposal, TendermintStatus, TendermintGossip,
                                TendermintDecisions, TendermintNotice, TendermintFetch>(
      *message.body,
      Overload{
          [&](const TendermintVote&) {
            on_vote(view, message.from, std::static_pointer_cast<const TendermintVote>(message.body), out);
          },
          [&](const TendermintProposal&) {
            on_proposal(view, message.from, std::static_pointer_cast<const TendermintProposal>(message.body), out);
          },
          [&](const TendermintStatus& status) { on_status(view, message.from, status, out); },
          [&](const TendermintGossip& gossip) {
            for (const TendermintVotePtr& vote : gossip.votes) on_vote(view, message.from, vote, out);
            for (const TendermintProposalPtr& proposal : gossip.proposals)
              on_proposal(view, message.from, proposal, out);
          },
          [&](const TendermintDecisions& answer) { on_decisions(view, message.from, answer, out); },
          [&](const TendermintNotice& notice) { on_notice(view, message.from, notice, out); },
          [&](const TendermintFetch& fetch) { answer(view, message.from, fetch.height, fetch.held, true, out); },
      });
  if (handled) return;
  relay_.hear(view, message, service_, pacing_, out);
  if (const auto snapshot = transfer_.hear(view, message, height_ - 1, out))
    install(view, *snapshot, message.from, out);
}

void Tendermint::on_request(const View& view, AgentId from, const ClientRequestPtr& request, Outbox& out) {
  admit_request(view, from, request, round_.number(), context_, service_, accusations_, out);
}

/// Votes, locks and proposals are kept; timers are set again as the rules find their conditions again.
void Tendermint::on_restart(const View& view, Outbox& out) {
  TendermintRound& round = current();
  round.prevote_waited = round.precommit_waited = false;
  if (round.proposals.empty()) round_.forget_beginning();
  asking_ = pausing_ = false;
  behind_ = true;
  transfer_.restart();
  await_change(view, out);
}

// What arrives is kept, if it is not too old or too far ahead; the rules look at it.

bool Tendermint::too_far_ahead(std::uint64_t height, std::uint32_t round) const {
  const std::uint32_t base = height == height_ ? round_.number() : 0;
  return height > height_ + kHeightsAheadMax || round > base + kRoundsAheadMax;
}

/// The round that a message is of, or nullptr if it is too old or too far ahead to be kept.
TendermintRound* Tendermint::place(const View& view, std::uint64_t height, std::uint32_t round, AgentId signer) {
  if (height < height_) return nullptr;
  behind_ = behind_ || height > height_;
  if (height == height_) {
    std::uint32_t& furthest = furthest_[view.peers.rank(signer)];
    furthest = std::max(furthest, round);
    furthest_of_all_ = std::max(furthest_of_all_, round);
  }
  if (too_far_ahead(height, round)) return nullptr;
  TendermintRound& found = height == height_ ? rounds_[round] : later_[height][round];
  found.hear(view.peers.rank(signer), n_, stake_at(height).weight(view.peers.rank(signer)));
  return &found;
}

void Tendermint::on_proposal(const View& view, AgentId from, const TendermintProposalPtr& proposal, Outbox& out) {
  if (!proposal || proposal->height < height_) return;
  if (stake_.weighted() && too_far_ahead(proposal->height, proposal->round)) {  // its proposer is costly to compute
    const AgentId claimed = proposal->signature.signer;
    if (view.peers.contains(claimed) && accusations_.verify(view, from, proposal, claimed, out))
      place(view, proposal->height, proposal->round, claimed);
    return;
  }
  const AgentId signer = proposer(view, proposal->height, proposal->round);
  if (!accusations_.verify(view, from, proposal, signer, out)) return;
  if (!proposal->well_formed()) return accuse(signer, Offence::invalid_proposal, *proposal, {proposal}, true, out);
  TendermintRound* round = place(view, proposal->height, proposal->round, signer);
  const Digest digest = proposal->value->digest();
  if (!round || round->find(digest)) return;
  if (!round->proposals.empty()) {
    accuse(signer, Offence::equivocation, *proposal, {round->proposals.front().proposal, proposal}, true, out);
    // An honest replica has voted for it: it may be the one that is decided.
    if (std::max(round->prevotes.weight(digest), round->precommits.weight(digest)) <
        stake_at(proposal->height).witness(f_))
      return;
  }
  std::string fault = fault_of(view, proposal, out);
  if (fault.empty())
    for (const ClientRequestPtr& request : proposal->value->batch->requests) service_.keep(request);
  round->proposals.push_back({digest, std::move(fault), proposal});
  round_changes_.on_possible_decision();
}

/// Why the value is not the paper's valid(v); empty if it is. All honest replicas judge alike.
std::string Tendermint::fault_of(const View& view, const TendermintProposalPtr& proposal, Outbox& out) {
  const BatchLimit limit{options_.batch, "more requests than a value may hold"};
  const BatchFault fault = find_batch_fault(view, *proposal->value->batch, context_, service_, limit);
  // An unplanned change is reported after a missing signature and the limit, but before a refusal by the context.
  const bool unplanned = !is_planned(*proposal->value) &&
                         (fault.kind == BatchFault::Kind::none || fault.kind == BatchFault::Kind::refused_by_context);
  std::string reason = unplanned ? "a change of members that is not planned" : fault.reason;
  if (!reason.empty())
    accuse(proposer(view, proposal->height, proposal->round), Offence::invalid_proposal, *proposal, {proposal},
           fault.transferable(), out);
  return reason;
}

void Tendermint::on_vote(const View& view, AgentId from, const TendermintVotePtr& vote, Outbox& out) {
  if (!vote || vote->height < height_ || vote->phase > TendermintPhase::precommit) return;
  if (vote->value == Digest()) return;  // events and evidence write nil as zeros, so no value may have that digest
  const AgentId signer = vote->signature.signer;
  if (!view.peers.contains(signer) || !accusations_.verify(view, from, vote, signer, out)) return;
  TendermintRound* round = place(view, vote->height, vote->round, signer);
  if (!round) return;

  if (vote->phase == TendermintPhase::precommit && vote->value) {
    round_changes_.on_possible_decision();
  } else {
    round_changes_.on_vote();
  }

  TendermintTally& tally = round->tally(vote->phase);
  const bool again = tally.contains(view.peers.rank(signer));
  tally.add(view.peers.rank(signer), n_, vote, stake_at(vote->height).weight(view.peers.rank(signer)));
  if (!again || !tally.voted_otherwise(view.peers.rank(signer), vote->value)) return;
  if (const TendermintVotePtr first = tally.conflicting(*vote))
    accuse(signer, Offence::equivocation, *vote, {first, vote}, true, out);
}

// Runs of votes: a rule applies only if a vote completes a quorum, for its value or for all values together.

std::uint32_t Tendermint::tally_of(const Message& message) const {
  const auto* vote = message.body->as<TendermintVote>();
  if (!vote || !replicas_.contains(message.from)) return 0;
  const auto book = vote->mark.book();
  return book && book->holds(replicas_.rank(message.from), *vote) ? book->tally() : 0;
}

std::size_t Tendermint::absorb(std::span<const Ballot> run) {
  std::array<Count, 2> counts;  // prevotes and precommits for one proposal, whose numbers follow each other
  std::size_t taken = 0;
  for (; taken < run.size(); taken++) {
    const Ballot ballot = run[taken];
    if (is_too_late(ballot.tally)) continue;
    Count& count = counts[ballot.tally % 2];
    if (count.tally != ballot.tally) count = count_of(ballot.tally);
    const std::uint32_t rank = replicas_.rank(ballot.from);
    const std::uint64_t weight = stake_.weight(rank);
    const auto completes = [&](std::uint64_t before) { return before < quorum_ && before + weight >= quorum_; };
    if (!count.ballot || completes(count.votes->weight()) || completes(count.ballot->weight)) break;
    if (count.votes->ballots().size() > 1 && count.votes->contains(rank)) break;  // it may have voted for two values
    if (round_.number() > 0) furthest_[rank] = std::max(furthest_[rank], round_.number());
    count.round->hear(rank, n_, weight);
    count.votes->count(*count.ballot, rank, n_, weight);
    round_changes_.on_vote();
  }
  if (options_.skip_absent_leaders)
    for (const Ballot& ballot : run.first(taken)) absent_.on_message(ballot.from);
  return taken;
}

Tendermint::Count Tendermint::count_of(std::uint32_t tally) {
  const auto found = rounds_.find(round_.number());
  if (found == rounds_.end()) return {tally};
  TendermintRound& round = found->second;
  for (const TendermintPhase phase : {TendermintPhase::prevote, TendermintPhase::precommit}) {
    TendermintTally& votes = round.tally(phase);
    if (TendermintTally::Ballot* nil = votes.nil_ballot(tally)) return {tally, &votes, &round, nil};

    if (round.proposals.size() != 1) continue;
    const auto& book = round.proposals.front().book(phase);
    if (book && book->tally() == tally) return {tally, &votes, &round, votes.ballot_of(*book)};
  }
  return {tally};
}

namespace {

class Order final : public LeaderOrder {
 public:
  Order(TendermintOptions options, const Group& group)
      : options_(std::move(options)), replicas_(group.agents), stake_(group) {}
  AgentId leader(std::uint64_t round, std::uint64_t height) const override {
    return replicas_[options_.proposer(height, round, stake_)];
  }
  bool by_slot() const override { return options_.leaders.empty(); }

 private:
  const TendermintOptions options_;
  const AgentRange replicas_;
  const Stake stake_;
};

constexpr SizeOption kTendermintSizeOptions[] = {{TendermintProposal::kName, "batch_bytes"},
                                                 {StateChunk::kName, "state"}};

/// A round with a faulty proposer waits in two of its three phases.
Duration time_of_failed_rounds(const Value& resolved, std::uint64_t views) {
  const auto options = resolved_options<TendermintOptions>(resolved);
  const auto timeout = [&](std::optional<Duration> of_phase) { return of_phase.value_or(options.timeout); };
  Duration sum{};
  for (Duration grown : {timeout(options.timeout_propose),
                         std::max(timeout(options.timeout_prevote), timeout(options.timeout_precommit))})
    for (std::uint64_t round = 0; round < views; round++) {
      const Duration wait = std::min(grown + repeated(options.timeout_step, round), options.timeout_max);
      sum = std::min(sum + wait, kLongestDuration);
      grown = grown_timeout(grown, options.backoff, 1);
    }
  return sum;
}

const bool registered =
    ProtocolCatalog::add<Tendermint>({.name = "tendermint",
                                      .family = "consensus",
                                      .summary = "Tendermint with full-mesh gossip (2018)",
                                      .persists = true,
                                      .traits = {.reads = "crypto",
                                                 .replica = {.quorum = QuorumRule::two_thirds,
                                                             .leader_timeout = "timeout",
                                                             .rotates_leader = true,
                                                             .rounds_per_slot = true,
                                                             .orders_reads = true,
                                                             .counts_stake = true,
                                                             .changes_members = true,
                                                             .change_delay = TendermintValidators::kDelay},
                                                 .idle_when_silent = true,
                                                 .retry_timer = {"gossip", Tendermint::kAsk},
                                                 .size_options = kTendermintSizeOptions,
                                                 .known_peers = true}}) &&
    declare_promises("tendermint",
                     {.checks = "agreement, validity, integrity, total_order, certificates, belief, durability, "
                                "accountability, configuration if members is given or changes is given",
                      .timers = "timeout_propose, timeout_prevote, timeout_precommit, timeout_commit",
                      .failed_views = time_of_failed_rounds}) &&
    declare_timers("tendermint", {{Tendermint::kPropose, "timeout_propose", "timeout"},
                                  {Tendermint::kPrevote, "timeout_prevote", "timeout"},
                                  {Tendermint::kPrecommit, "timeout_precommit", "timeout"},
                                  {Tendermint::kAsk, "gossip"},
                                  {Tendermint::kTransfer, "state_transfer"},
                                  {Tendermint::kCommitPause, "timeout_commit"},
                                  {Tendermint::kChange, "member_change"},
                                  {Tendermint::kReconnection, "reconnection"}});
const bool leads = declare_weighted_leader_order(
    "tendermint", [](const Value& written, const Group& replicas) -> std::unique_ptr<const LeaderOrder> {
      if (replicas.plan) return nullptr;  // the order depends on the heights of the changes
      return std::make_unique<Order>(resolved_options<TendermintOptions>(written), replicas);
    });

}  // namespace
}  // namespace conclave
