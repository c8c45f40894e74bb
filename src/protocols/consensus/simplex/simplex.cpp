// Simplex: Chan and Pass, "Simplex Consensus: A Simple and Fast Consensus Protocol", 2023. The paper's iteration is a
// view here, its vote is `notarize`, and its vote for the dummy block is `nullify`.
//
// Replicas grow a chain of blocks although less than a third of their weight may do anything. A quorum has more than
// two thirds. Every view has a new leader, and every message goes to all replicas:
//
//   on entering view v            start the timer; the leader proposes a child of the highest notarized block
//   on the first proposal of v    notarize(v, b), if b's parent is notarized and every view between them nullified
//   on the timer                  nullify(v)
//   on a quorum of notarize(v)    forward it; finalize(v, b) unless it has sent nullify(v); enter v + 1
//   on a quorum of nullify(v)     forward it; enter v + 1
//   on a quorum of finalize(v)    forward it; b and its ancestors are decided
//
//   time      0           δ            2δ            3δ
//   view v    propose --> notarize --> finalize ---> decided
//   view v+1                           propose ----> notarize --> ...
//
// Why it is safe. Two quorums share an honest replica. It notarizes one block in a view, so a view has at most one
// notarized block. It does not send both finalize(v) and nullify(v), so a finalized view is never nullified. No later
// block may then skip that view, and every later notarized block descends from the finalized one.
//
// Why it is live. Forwarding brings all honest replicas into a view within Δ of each other. An honest leader's block is
// then notarized within 3Δ, before any timer fires, so all send finalize. A faulty leader costs 3Δ + δ.
//
// A group without requests rests in its view, and runs no timer. Messages of a view without faults: n - 1 proposals,
// 2n(n - 1) votes and 2n(n - 1) forwarded certificates.
//
//   simplex.cpp          the rules above
//   options.cpp          the options and their derived defaults
//   retransmission.cpp   lost proposals, votes and certificates
//   catch_up.cpp         missing blocks and state
//   block_fetch.hpp      when the next peer is asked for a missing block
//   persistence.cpp      the disk
//   batching.cpp         vote batching
//   forensics.cpp        the evidence that proves a replica guilty

#include <algorithm>
#include <utility>

#include "core/dispatch_to.hpp"
#include "protocols/consensus/admission.hpp"
#include "protocols/consensus/simplex/replica.hpp"

namespace conclave {

Simplex::Simplex(const Options& options, const Deployment& deployment)
    : options_(options),
      replicas_(deployment.group.agents),
      stake_(deployment.group),
      quorum_(stake_.quorum()),
      context_(options.context.make(deployment)),
      pacing_(options.retransmit, retry_period(options.timeout, options.resend, deployment), deployment,
              deployment.group),
      adaptation_(options.batch_bytes, options.adapt_batches, options.timeout, deployment),
      rotation_(replicas_.count - 1),
      round_trip_(deployment.estimate.between(replicas_, replicas_).round_trip()),
      resend_(options.resend.value_or(std::max({options.timeout / 2, round_trip_, Duration(1)}))),
      service_(options.reply),
      accusations_(deployment),
      absent_(options.skip_absent_leaders, replicas_, deployment.self),
      block_fetch_(replicas_.count - 1),
      transfer_({most_faulty(replicas_.count), options.history, options.state, {kTransferTimer}}, pacing_, deployment) {
}

void Simplex::step(const View& view, const Input& input, Outbox& out) {
  match(
      input,
      [&](const Start&) {
        if (restarts_from_disk(view)) recover(view, out);
        out.emit(ViewEntered{.view = view_, .leader = leader(view_)});
        if (view.now > kStartOfRun) rejoin(view, out);
      },
      [&](const Restarted&) { rejoin(view, out); }, [&](const Message& message) { hear(view, message, out); },
      [&](const TimerFired& timer) {
        if (timer.key.name == kViewTimer) on_timeout(view, out);
        if (timer.key.name == kResendTimer) resend(view, out);
        if (timer.key.name == kFetchTimer) on_fetch_timer(view, out);
        if (timer.key.name == kReconnectionTimer) on_reconnection_timer(view, out);
        if (timer.key.name == kParentTimer) parent_overdue_ = true;
        if (timer.key.name == kTransferTimer) transfer_.on_timer(view, chain_.root().height, out);
      },
      [&](const WorkFinished& sync) {
        if (const RecordPtr vote = unsynced_.take(sync)) hear_vote(view, view.self, vote, out);
      });

  do {
    propose(view, out);
    notarize(view, out);
    skip_absent_leader(view, out);
  } while (send_statements(view, out));

  put_unheld(view, answers_, out);  // after the next view's messages, which are more urgent
  answers_.clear();

  keep_fetching(view, false, out);
  keep_time(out);
  adaptation_.record(view, input, pacing_, out);
  pacing_.record(view, out);
}

void Simplex::hear(const View& view, const Message& message, Outbox& out) {
  const RecordPtr& body = message.body;
  const AgentId from = message.from;
  if (const auto* request = body->as<ClientRequest>())
    return on_request(view, message.from, shared_as(body, *request), out);

  if (!replicas_.contains(from)) return;
  absent_.on_message(from);
  if (hear_vote(view, from, body, out) || hear_certificate(view, from, body, out)) return;

  const bool handled = dispatch_to(
      *body, [&](const SimplexProposal& proposal) { on_proposal(view, from, shared_as(body, proposal), out); },
      [&](const SimplexStatus& status) { on_status(view, from, status, out); },
      [&](const SimplexCertificates& answer) {
        hear_certificates(view, from, answer.certificates, out);
        keep_fetching(view, true, out);
      },
      [&](const SimplexFetch& fetch) { on_fetch(view, from, fetch, out); },
      [&](const SimplexBlocks& answer) { on_blocks(view, from, answer, out); });

  if (handled) return;
  relay_.hear(view, message, service_, pacing_, out);
  if (const auto snapshot = transfer_.hear(view, message, chain_.root().height, out)) install(view, *snapshot, out);
}

void Simplex::on_request(const View& view, AgentId from, const ClientRequestPtr& request, Outbox& out) {
  admit_request(view, from, request, view_, context_, service_, accusations_, out);
}

// Views and their timer.

void Simplex::enter(std::uint64_t number, Outbox& out) {
  if (number <= view_) return;
  view_ = number;
  resends_ = asked_for_view_ = 0;
  out.emit(ViewEntered{.view = view_, .leader = leader(view_)});
}

void Simplex::keep_time(Outbox& out) {
  const std::uint64_t wanted = service_.waiting() ? view_ : 0;
  if (std::exchange(timed_view_, wanted) == wanted) return;

  resends_ = 0;
  if (wanted == 0) {
    out.cancel_timer({kResendTimer});
    return out.cancel_timer({kViewTimer});
  }
  pacing_.set_timer({kResendTimer}, resend_, out);
  out.set_timer({kViewTimer}, patience());
}

Duration Simplex::patience() const {
  return std::min(grown_timeout(options_.timeout, options_.backoff, backoffs_), options_.timeout_max);
}

void Simplex::on_timeout(const View& view, Outbox& out) {
  SimplexRound& round = rounds_[view_];
  if (round.nullify.own) return;
  round.timed_out = true;
  out.emit(PhaseTimedOut{.phase = "view", .view = view_, .sequence = finalized_.height + 1});
  absent_.on_timeout(leader(view_));
  nullify(view, out);
  pacing_.set_timer({kResendTimer}, std::max(resend_ / 2, Duration(1)), out);
}

void Simplex::skip_absent_leader(const View& view, Outbox& out) {
  if (!options_.skip_absent_leaders || !service_.waiting() || !absent_.contains(leader(view_))) return;
  if (rounds_[view_].nullify.own) return;
  out.emit(LeaderSkipped{.view = view_, .sequence = finalized_.height + 1, .leader = leader(view_)});
  nullify(view, out);
}

/// The paper knows Δ. Here a proposal or notarization after the timer shows that the timeout is too short. A silent
/// leader shows nothing, so several in a row cost one timeout each.
void Simplex::note_late_message(SimplexRound& round) {
  if (std::exchange(round.timed_out, false) && patience() < options_.timeout_max) backoffs_++;
}

/// A nullification proves that the view has decided nothing.
bool Simplex::may_skip(std::uint64_t number) const {
  const SimplexRound* round = round_of(number);
  return round && round->nullify.certificate;
}

// Propose.

Simplex::Parent Simplex::parent_to_extend() const {
  for (std::uint64_t number = view_ - 1; number > finalized_.view; number--) {
    const SimplexRound* round = round_of(number);
    if (round && round->notarize.certificate) return {round->notarize.certificate->block, round->notarize.certificate};
    if (!may_skip(number)) return {.missing_view = number};
  }
  return {finalized_, finalization_};
}

/// True if the parent may never get a finalization of its own, so that its requests need a descendant.
bool Simplex::needs_empty_block(const SimplexBlockName& parent) const {
  const SimplexRound* round = round_of(parent.view);
  return round && (parent.view + 1 < view_ || round->nullify.weight() > 0 || resends_ > 0);
}

/// Votes can overtake a large block. A leader without its parent cannot tell which requests that holds, and would send
/// them again. So it waits for the parent, but no longer than such a copy would take, because the parent may be lost.
bool Simplex::waits_for_parent(const SimplexBlockName& parent, const Batch& batch, Outbox& out) {
  if (parent.view <= chain_.root().view || chain_.has_view(parent.view) || pacing_.small(batch.bytes())) return false;
  if (std::exchange(parent_awaited_in_, view_) != view_) {
    parent_overdue_ = false;
    const Duration copy = repeated(pacing_.transmission(batch.bytes()), replicas_.count - 1) + round_trip_;
    out.set_timer({kParentTimer}, std::min(copy, options_.timeout / 4));
  }
  return !parent_overdue_;
}

void Simplex::propose(const View& view, Outbox& out) {
  if (leader(view_) != view.self || !service_.waiting() || rounds_[view_].proposal) return;
  const Parent parent = parent_to_extend();
  if (parent.missing_view != 0) return ask_for_certificates(view, parent.missing_view, out);

  Batch batch{.requests = service_.batch(options_.batch, chain_.under_way(parent.block), adaptation_.batch_budget())};
  if (batch.requests.empty() && !needs_empty_block(parent.block)) return;
  if (waits_for_parent(parent.block, batch, out)) return;

  SimplexProposal made{.block = view.crypto.sign(SimplexBlock{.view = view_,
                                                              .parent_view = parent.block.view,
                                                              .height = parent.block.height + 1,
                                                              .parent_digest = parent.block.digest,
                                                              .batch = share(std::move(batch))})};
  if (parent.certificate) made.certificates.push_back(parent.certificate);
  if (parent.block.view + 1 < view_) made.certificates.emplace_back(rounds_[view_ - 1].nullify.certificate);

  const SimplexProposalPtr proposal = share(std::move(made));
  open_books(*proposal);
  keep_proposal(view, proposal, out);
  statements_.push_back(proposal);
}

// Notarize.

void Simplex::on_proposal(const View& view, AgentId from, const SimplexProposalPtr& proposal, Outbox& out) {
  const SimplexBlockPtr& block = proposal->block;
  if (!block || block->view <= chain_.root().view || !accusations_.verify(view, from, block, from, out)) return;

  const auto accuse = [&](Offence offence, std::vector<RecordPtr> evidence, bool transferable) {
    accusations_.accuse(from, offence, block->view, block->height, std::move(evidence), transferable, out);
  };
  if (from != leader(block->view)) return accuse(Offence::bad_view, {block}, false);
  if (!block->well_formed()) return accuse(Offence::invalid_proposal, {block}, true);

  hear_certificates(view, from, proposal->certificates, out);
  if (block->view > view_ + kViewsAheadMax) return;
  if (block->view <= finalized_.view) {  // the finalization has overtaken it
    if (!chain_.has_view(block->view) && chain_.add(block)) Disk(view, out).write(block);
    return execute(view, out);
  }

  SimplexRound& round = rounds_[block->view];
  if (round.proposal) {
    if (round.proposal->block->name() == block->name()) return;
    return accuse(Offence::equivocation, {round.proposal->block, block}, true);
  }

  note_late_message(round);
  round.proposal = proposal;
  round.fault = fault_of(view, block, out);
  if (round.fault.empty()) keep_proposal(view, proposal, out);
}

/// Returns the reason why the block is invalid, or an empty text. All honest replicas come to the same result.
std::string Simplex::fault_of(const View& view, const SimplexBlockPtr& block, Outbox& out) {
  const BatchLimit limit{options_.batch, "more requests than a block may hold"};
  const BatchFault fault = find_batch_fault(view, *block->batch, context_, service_, limit);
  if (!fault.reason.empty())
    accusations_.accuse(leader(block->view), Offence::invalid_proposal, block->view, block->height, {block},
                        fault.transferable(), out);
  return fault.reason;
}

void Simplex::keep_proposal(const View& view, const SimplexProposalPtr& proposal, Outbox& out) {
  rounds_[proposal->block->view].proposal = proposal;
  chain_.add(proposal->block);
  for (const ClientRequestPtr& request : proposal->block->batch->requests) service_.keep(request);
  remember_books(proposal);
  Disk(view, out).write(proposal);
}

/// True if this block is not notarized, or lies before a finalized one, whatever certificates may still arrive.
bool Simplex::conflicts(const SimplexBlockName& parent) const {
  if (parent.view <= finalized_.view) return parent != finalized_;
  const SimplexRound* round = round_of(parent.view);
  return round && round->notarize.certificate && round->notarize.certificate->block != parent;
}

/// The highest view whose certificate the replica needs before it may vote for the block; 0 if there is none.
std::uint64_t Simplex::missing_view(const SimplexBlock& block) const {
  for (std::uint64_t number = block.view - 1; number > block.parent_view; number--)
    if (!may_skip(number)) return number;
  return is_settled<SimplexPhase::notarize>(block.parent_view) ? 0 : block.parent_view;
}

void Simplex::notarize(const View& view, Outbox& out) {
  const auto current = rounds_.find(view_);
  if (current == rounds_.end()) return;
  SimplexRound& round = current->second;
  if (!round.proposal || round.notarize.own || round.refused) return;

  const SimplexBlock& block = *round.proposal->block;
  const SimplexBlockName name = block.name();
  if (round.fault.empty() && conflicts(block.parent())) round.fault = "its parent conflicts with a certificate";
  if (!round.fault.empty()) {
    round.refused = true;
    out.emit(ProposalRefused{.proposer = leader(view_),
                             .view = view_,
                             .sequence = name.height,
                             .digest = name.digest,
                             .reason = round.fault});
    return nullify(view, out);
  }

  if (const std::uint64_t missing = missing_view(block)) return ask_for_certificates(view, missing, out);
  if (block.parent_view + 1 < view_)
    out.emit(ViewsSkipped{.view = view_, .parent_view = block.parent_view, .digest = name.digest});
  cast(view, round.notarize, name, out);
}

// Nullify or finalize, never both. A replica finalizes only views that it has left, and nullifies only its current one.

void Simplex::nullify(const View& view, Outbox& out) {
  cast(view, rounds_[view_].nullify, {.view = view_}, out);
}

void Simplex::finalize(const View& view, SimplexRound& round, Outbox& out) {
  if (round.nullify.own) return;
  cast(view, round.finalize, round.notarize.certificate->block, out);
}

// Votes.

template <SimplexPhase Phase>
void Simplex::cast(const View& view, SimplexVoting<Phase>& voting, const SimplexBlockName& block, Outbox& out) {
  if (voting.own) return;
  voting.own = view.crypto.sign(SimplexVote<Phase>{.block = block});
  enter_in_book(replicas_.rank(view.self), voting.own);
  Disk(view, out).write(voting.own);
  statements_.push_back(voting.own);
}

/// Sends the statements of a step, which share one sync. Returns false if there were none.
bool Simplex::send_statements(const View& view, Outbox& out) {
  if (statements_.empty()) return false;
  Disk(view, out).barrier();
  stated_at_ = view.now;

  for (const RecordPtr& statement : std::exchange(statements_, {})) {
    if (const auto* proposal = statement->as<SimplexProposal>()) {
      const SimplexBlock& block = *proposal->block;
      emit_when_durable(view, Proposed{.view = block.view, .sequence = block.height, .digest = block.name().digest},
                        out);
      proposed_at_ = view.now;
      proposal_in_flight_until_ = view.now + view.backlog() + round_trip_ +
                                  repeated(pacing_.transmission(block.batch->bytes()), replicas_.count - 1);
      out.broadcast(replicas_, statement);
      continue;
    }

    dispatch<SimplexNotarize, SimplexFinalize, SimplexNullify>(
        *statement, [&](const auto& vote) { emit_when_durable(view, vote.event(), out); });
    out.broadcast(replicas_, statement);
    if (view.disk) {
      unsynced_.add(view, statement, out);
    } else {
      hear_vote(view, view.self, statement, out);
    }
  }
  return true;
}

/// Handles a vote. Returns false if the record is no vote.
bool Simplex::hear_vote(const View& view, AgentId from, const RecordPtr& record, Outbox& out) {
  return dispatch<SimplexNotarize, SimplexFinalize, SimplexNullify>(
      *record, [&](const auto& vote) { on_vote(view, from, shared_as(record, vote), out); });
}

template <SimplexPhase Phase>
void Simplex::on_vote(const View& view, AgentId from, const SimplexVotePtr<Phase>& vote, Outbox& out) {
  const SimplexBlockName& block = vote->block;
  if (block.view > view_ + kViewsAheadMax || is_settled<Phase>(block.view)) return;

  SimplexRound& round = rounds_[block.view];
  SimplexVoting<Phase>& voting = SimplexRound::voting<Phase>(round);
  const std::uint32_t rank = replicas_.rank(from);
  if (voting.has_voted_for(rank, block) || (from != view.self && !accusations_.verify(view, from, vote, from, out)))
    return;

  if (const RecordPtr first = round.contradicted<Phase>(rank, replicas_))
    accusations_.accuse(from, Offence::equivocation, block.view, block.height, {first, vote}, true, out);
  if (voting.has_voted(rank)) return;

  const auto& candidate = voting.add(rank, vote, stake_);
  if (candidate.voters.weight() < quorum_) return;
  QuorumProof proof = view.crypto.prove(replicas_, candidate.votes, options_.certificates);
  on_certificate(view, share(SimplexCertificate<Phase>{.block = block, .proof = std::move(proof)}), out);
}

// Certificates.

/// Handles a certificate. Returns false if the record is no certificate.
bool Simplex::hear_certificate(const View& view, AgentId from, const RecordPtr& record, Outbox& out) {
  return dispatch<SimplexNotarization, SimplexFinalization, SimplexNullification>(
      *record, [&]<SimplexPhase Phase>(const SimplexCertificate<Phase>& certificate) {
        if (is_settled<Phase>(certificate.block.view) || stake_.weight_of(certificate.proof.voters) < quorum_) return;
        if (!certificate.authentic(view.crypto, replicas_))
          return accusations_.report_invalid_signature(from, record, out);
        on_certificate(view, shared_as(record, certificate), out);
      });
}

void Simplex::hear_certificates(const View& view, AgentId from, const std::vector<RecordPtr>& certificates,
                                Outbox& out) {
  if (certificates.size() > kCertificatesPerMessageMax) return;
  for (const RecordPtr& certificate : certificates)
    if (certificate) hear_certificate(view, from, certificate, out);
}

template <SimplexPhase Phase>
void Simplex::on_certificate(const View& view, const SimplexCertificatePtr<Phase>& certificate, Outbox& out) {
  const std::uint64_t number = certificate->block.view;
  out.emit(certificate->event(replicas_));
  Disk(view, out).write(certificate);
  if (Phase == SimplexPhase::finalize || number >= view_) out.broadcast(replicas_, certificate);

  enter(number + 1, out);
  SimplexRound& round = rounds_[number];
  SimplexRound::voting<Phase>(round).certificate = certificate;
  if constexpr (Phase == SimplexPhase::notarize) {
    note_late_message(round);
    finalize(view, round, out);
  } else if constexpr (Phase == SimplexPhase::finalize) {
    if (backoffs_ > 0) backoffs_--;
    finalization_ = certificate;
    close_views(certificate->block);
    execute(view, out);
  }
}

// Decide.

void Simplex::close_views(const SimplexBlockName& finalized) {
  if (finalized.view <= finalized_.view) return;
  finalized_ = finalized;
  rounds_.erase(rounds_.begin(), rounds_.upper_bound(finalized.view));
}

/// Executes the finalized blocks, as far as the replica has them.
void Simplex::execute(const View& view, Outbox& out) {
  const std::uint64_t snapshot = transfer_.snapshot_height();
  for (auto blocks = chain_.advance(finalized_); !blocks.empty(); blocks = chain_.advance(finalized_)) {
    for (const SimplexBlockPtr& block : blocks) {
      const Digest digest = block->name().digest;
      answers_.put(Emit{block->decided()});
      service_.execute(view, block->view, block->height, digest, block->batch->requests, answers_);
      transfer_.executed(block->height, block->view, digest, service_);
    }
  }

  if (view.disk && transfer_.snapshot_height() > snapshot) compact_log(view, false, out);
  chain_.keep_history(transfer_.decisions_to_keep(view.now, chain_.root().height));
}

}  // namespace conclave
