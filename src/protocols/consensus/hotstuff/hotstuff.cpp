// Chained HotStuff: Yin, Malkhi, Reiter, Golan Gueta, Abraham, "HotStuff: BFT consensus with linearity and
// responsiveness", PODC 2019, algorithms 4 (safety) and 5 (the pacemaker's part). Names are the paper's.
//
// n >= 3f + 1 replicas grow a chain of blocks although f of them may do anything. In each view a leader proposes a
// block that carries a certificate of its parent, the votes of n - f replicas. Votes go to the next leader alone, who
// makes the next certificate of them. So every view is the same two steps, and each certificate serves four blocks at
// once:
//
//   view 1            view 2            view 3            view 4
//   b <---------------b' <--------------b'' <-------------b*          <--- certificate, and link to the parent
//   |                 |                 |                 |
//   votes for b       certifies b       certifies b'      certifies b''
//                                       b' is the lock    b is committed, as its views and b', b'' follow each other
//
// Why it is safe. A replica votes once in a view, and two quorums share an honest replica, so a view certifies at most
// one block. When b, b', b'' have certificates in consecutive views, n - f replicas had seen the certificate of b' when
// they voted for b'': they are locked on b. A block of a later view that conflicts with b needs one of them to vote,
// and it will not: its vote needs a block that extends its lock, or a certificate of a view above its lock; the first
// such certificate would itself need that vote. Without consecutive views another branch could have been certified in
// the gap.
//
// Why it is live. What a replica is locked on, n - f have seen certified. So a leader that has heard n - f replicas
// knows a certificate as high as any honest lock, and its block gets every honest vote, if the view lasts long enough.
//
// With stake, n - f stands for more than two thirds of the total weight, and f + 1 for more than one third.
//
// The chapters:
//
//   hotstuff.cpp   propose, vote, certify, lock, commit: algorithm 4
//   options.cpp    the options, and the defaults that follow from the deployment
//   views.cpp      who waits for a view and who gives it up: algorithm 5, with pacemaker.hpp
//   recovery.cpp   requests, blocks and state that a replica lacks
//   retransmission.cpp   proposals and votes that the network has lost
//   persistence.cpp   what a replica writes to its disk, and how it restarts from it
//   evidence.cpp   what proves that somebody lies
//   detail/own_votes.hpp   the latest vote, and the views that are closed for voting
//   detail/lock.hpp   the lock, and the blocks that it allows
//
// Here as in DiemBFT, a block's parent is the block that it certifies, so parent links are certificate links, and the
// paper's dummy nodes are gaps between the views of parent and child. A leader without requests rests; one with a
// request proposes on, empty blocks if need be, until the others know that it is committed.
//
// Messages without faults: n - 1 proposals and n - 1 votes per view. A single request takes four views, 8 (n - 1), and
// is decided 7 message delays after its proposal; under load each block costs 2 (n - 1).

#include <algorithm>
#include <set>
#include <utility>

#include "core/assert.hpp"
#include "core/catalog.hpp"
#include "core/promises.hpp"
#include "core/quorum.hpp"
#include "core/timer_names.hpp"
#include "protocols/consensus/admission.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/hotstuff/replica.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/resilience.hpp"

namespace conclave {

namespace {

/// Votes for views so far above the own one are not kept: whoever lies may send no more than this.
constexpr std::uint64_t kVotesAheadMax = 16;
/// Signed blocks that are remembered at least, one a view, to catch a leader that signs two.
constexpr std::size_t kProposalsKept = 256;

}  // namespace

HotStuff::HotStuff(const Options& options, const Deployment& deployment)
    : n_(deployment.group.agents.count),
      f_(options.f.value_or(most_faulty(n_))),
      stake_(deployment.group),
      quorum_(stake_.weighted() ? stake_.quorum() : n_ - f_),
      batch_max_(options.batch),
      form_(options.certificates),
      proposals_short_(options.proposals == ProposalForm::digests),
      context_(options.context.make(deployment)),
      pacing_(options.retransmit, retry_period(options.timeout, options.resend, deployment), deployment,
              deployment.group),
      adaptation_(proposals_short_ ? std::nullopt : options.batch_bytes, options.adapt_batches, options.timeout,
                  deployment),
      round_trip_(deployment.estimate.between(deployment.group.agents, deployment.group.agents).round_trip()),
      resend_(options.resend.value_or(std::max({options.timeout / 2, round_trip_, Duration(1)}))),
      tree_(options.history),
      pacemaker_({options.reign, options.leaders, options.first_leader.value_or(0)}, stake_, options.timeout,
                 options.timeout_max, options.backoff),
      votes_(stake_),
      absent_(options.skip_absent_leaders, deployment.group.agents, deployment.self),
      service_(options.reply),
      accusations_(deployment),
      transfer_({f_, options.history, options.state, {kTransferTimer}}, pacing_, deployment) {}

void HotStuff::step(const View& view, const Input& input, Outbox& out) {
  match(
      input,
      [&](const Start&) {
        if (restarts_from_disk(view)) recover(view, out);
        announce_view(view, out);
        if (view.now > kStartOfRun) rejoin(view, out);
      },
      [&](const Message& message) { hear(view, message, out); },
      [&](const TimerFired& timer) {
        if (timer.key.name == kFetchTimer) return ask_next(view, out);
        if (timer.key.name == kResendTimer) return resend(view, out);
        if (timer.key.name == kTransferTimer) return transfer_.on_timer(view, tree_.root().height, out);
        if (timer.key.name == kReconnectionTimer) return on_reconnection_timer(view, out);
        if (timer.key.name == kAwaitTimer)
          return awaited_ ? fetch(view, awaited_->proposal().name(), awaited_->from(), out) : void();
        timer_running_ = false;
        give_up(view, out);
      },
      [&](const WorkFinished& sync) {
        if (const RecordPtr vote = unsynced_.take(sync))
          on_vote(view, view.self, std::static_pointer_cast<const HotStuffVote>(vote), out);
      },
      [&](const Restarted&) {  // what was promised is kept: own_votes_, lock_, high_
        timer_running_ = false;
        fetch_.reset();
        awaited_.reset();
        transfer_.restart();
        rejoin(view, out);
      });
  do {
    while (leads_with_work(view)) propose(view, out);
  } while (skip_absent_leader(view, out));
  send_answers(view, out);  // clients can wait, the next view cannot
  keep_time(out);
  adaptation_.record(view, input, pacing_, out);
  pacing_.record(view, out);
}

void HotStuff::send_answers(const View& view, Outbox& out) {
  put_unheld(view, answers_, out);
  answers_.clear();
}

void HotStuff::hear(const View& view, const Message& message, Outbox& out) {
  if (message.body->as<ClientRequest>()) {
    return on_request(view, message.from, std::static_pointer_cast<const ClientRequest>(message.body), out);
  }
  const AgentId from = message.from;
  if (!view.peers.contains(from)) return;
  absent_.on_message(from);
  const bool handled = dispatch<HotStuffVote, HotStuffProposal, HotStuffShortProposal, HotStuffNewView, HotStuffFetch,
                                HotStuffBlocks, HotStuffStatus, HotStuffRejoin>(
      *message.body, Overload{
                         [&](const HotStuffVote&) {
                           on_vote(view, from, std::static_pointer_cast<const HotStuffVote>(message.body), out);
                         },
                         [&](const HotStuffProposal& proposal) { on_proposal(view, from, proposal, out); },
                         [&](const HotStuffShortProposal&) {
                           on_short_proposal(view, from,
                                             std::static_pointer_cast<const HotStuffShortProposal>(message.body), out);
                         },
                         [&](const HotStuffNewView& news) { on_new_view(view, from, news, out); },
                         [&](const HotStuffFetch& fetch) { on_fetch(view, from, fetch, out); },
                         [&](const HotStuffBlocks& answer) { on_blocks(view, from, answer, out); },
                         [&](const HotStuffStatus& status) { on_status(view, from, status, out); },
                         [&](const HotStuffRejoin& asked) { on_rejoin(view, from, asked, out); },
                     });
  if (handled) return;
  relay_.hear(view, message, service_, pacing_, out);
  if (const auto snapshot = transfer_.hear(view, message, tree_.root().height, out))
    install(view, *snapshot, from, out);
}

void HotStuff::on_request(const View& view, AgentId from, const ClientRequestPtr& request, Outbox& out) {
  if (!admit_request(view, from, request, pacemaker_.view(), context_, service_, accusations_, out)) return;
  if (awaited_ && awaited_->note(request->digest())) complete_awaited(view, out);
}

// Propose: a block on top of the highest certificate (createLeaf, onPropose).

bool HotStuff::leads_with_work(const View& view) const {
  return leader(view, pacemaker_.view()) == view.self && proposed_ < pacemaker_.view() && tree_.find(high_->block) &&
         (service_.waiting() || untold_ > 0) && (pacemaker_.view() != empty_view_ || follows_own_vote());
}

std::set<RequestName> HotStuff::under_way(const BlockName& tip) const {
  std::set<RequestName> requests;
  for (const HotStuffBlockPtr& block : tree_.path(tip))
    for (const ClientRequestPtr& request : block->batch->requests) requests.emplace(request->client, request->number);
  return requests;
}

void HotStuff::propose(const View& view, Outbox& out) {
  proposed_ = pacemaker_.view();
  Batch batch;
  if (proposed_ != empty_view_)
    batch.requests = service_.batch(batch_max_, under_way(high_->block), adaptation_.batch_budget());
  const HotStuffBlockPtr block = view.crypto.sign(HotStuffBlock{
      .view = proposed_, .height = high_->block.height + 1, .justify = high_, .batch = share(std::move(batch))});
  CONCLAVE_ASSERT(block->view > block->justify->view);  // views rise along a branch
  const BlockName name = block->name();
  if (view.disk) store_proposal(view, *block, out);
  emit_when_durable(view, Proposed{.view = block->view, .sequence = name.height, .digest = name.digest}, out);
  broadcast_proposal(view, block, out);
  accept(view, name, block, out);
}

// Vote: once in a view, and only for what the lock allows (onReceiveProposal).

void HotStuff::on_proposal(const View& view, AgentId from, const HotStuffProposal& proposal, Outbox& out) {
  const HotStuffBlockPtr& block = proposal.block;
  if (!block || !accusations_.verify(view, from, block, from, out)) return;
  if (!block->well_formed()) return accuse(from, Offence::invalid_proposal, *block, {block}, true, out);
  // Who leads is known to those who know the length of a reign.
  if (from != leader(view, block->view)) return accuse(from, Offence::bad_view, *block, {block}, false, out);
  const BlockName name = block->name();
  if (!is_only_proposal(from, name, block, out)) return;
  if (!learn(view, block->justify, from, out))
    return accuse(from, Offence::invalid_certificate, *block, {block}, true, out);
  enter_after(view, from, proposal.after, out);
  if (block->view != pacemaker_.view()) return on_late_proposal(view, from, block, out);
  if (tree_.find(block->justify->block)) return accept(view, name, block, out);
  keep_orphan(block);  // learn() has asked for its ancestors
}

void HotStuff::accept(const View& view, const BlockName& name, const HotStuffBlockPtr& block, Outbox& out) {
  if (!sound(view, name, block, out)) return;
  for (const ClientRequestPtr& request : block->batch->requests) service_.keep(request);
  add_block(view, name, block, out);
  if (block->justify->view >= untold_) untold_ = 0;
  if (!own_votes_.may_vote_in(block->view)) return;
  if (!lock_.allows(tree_, name, block->justify->view))
    return refuse(view, *block, name, "conflicts with the lock", out);
  own_votes_.note_vote(view.crypto.sign(HotStuffVote{.view = block->view, .block = name}));
  if (view.disk) store_vote(view, out);
  Disk(view, out).emit_held(block->voted());
  allow_for_slow_proposal(view, out);
  send_vote(view, out);
}

void HotStuff::add_block(const View& view, const BlockName& name, const HotStuffBlockPtr& block, Outbox& out) {
  if (view.disk && !tree_.find(name)) Disk(view, out).write(block);
  tree_.insert(name, block, high_->block);
}

/// Sends its latest vote to the leader of the next view.
void HotStuff::send_vote(const View& view, Outbox& out) {
  const auto vote = own_votes_.latest();
  stated_at_ = view.now;
  const AgentId collector = leader(view, vote->view + 1);
  if (collector != view.self) return out.send(collector, vote);
  view.disk ? unsynced_.add(view, vote, out) : on_vote(view, view.self, vote, out);
}

/// True if its requests are what replicas are willing to order, and their clients' own.
bool HotStuff::sound(const View& view, const BlockName& name, const HotStuffBlockPtr& block, Outbox& out) {
  const BatchLimit limit{batch_max_, "more requests than a block may hold"};
  const BatchFault fault = find_batch_fault(view, *block->batch, context_, service_, limit);
  if (fault.reason.empty()) return true;
  refuse(view, *block, name, fault.reason, out);
  accuse(leader(view, block->view), Offence::invalid_proposal, *block, {block}, fault.transferable(), out);
  return false;
}

void HotStuff::refuse(const View& view, const HotStuffBlock& block, const BlockName& name, std::string reason,
                      Outbox& out) {
  out.emit(ProposalRefused{.proposer = leader(view, block.view),
                           .view = block.view,
                           .sequence = name.height,
                           .digest = name.digest,
                           .reason = std::move(reason)});
}

// Certify: n - f votes make a certificate (onReceiveVote).

void HotStuff::on_vote(const View& view, AgentId from, const std::shared_ptr<const HotStuffVote>& vote, Outbox& out) {
  if (vote->view <= high_->view || vote->view > pacemaker_.view() + kVotesAheadMax) return;
  if (leader(view, vote->view + 1) != view.self || !accusations_.verify(view, from, vote, from, out)) return;
  const auto [votes, conflicting, weight] = votes_.add(view.peers.rank(from), vote);
  if (conflicting) {
    // A vote pledges only a digest, so two that differ in the height alone prove nothing to others.
    const bool transferable = conflicting->block.digest != vote->block.digest;
    return accusations_.accuse(from, Offence::equivocation, vote->view, vote->block.height, {conflicting, vote},
                               transferable, out);
  }
  if (!votes || weight < quorum_) return;
  adopt(view,
        share(HotStuffCertificate{
            .view = vote->view, .block = vote->block, .proof = view.crypto.prove(view.peers, *votes, form_)}),
        from, out);
}

// Learn: a certificate tells the highest block, the view, the lock and what is committed (updateQCHigh, update).

std::uint64_t HotStuff::weight_of(const HotStuffCertificate& certificate) const {
  return stake_.weighted() ? stake_.weight_of(certificate.proof.voters) : certificate.voters();
}

/// False if the certificate proves nothing. `from` knows the certified block if anyone does.
bool HotStuff::learn(const View& view, const HotStuffCertificatePtr& certificate, AgentId from, Outbox& out) {
  if (certificate != high_ && !certificate->genesis()) {
    if (weight_of(*certificate) < quorum_) return false;
    const HotStuffVote statement{.view = certificate->view, .block = certificate->block};
    if (!view.crypto.verify(*certificate, statement, view.peers, certificate->proof)) {
      accusations_.report_invalid_signature(from, certificate, out);
      return false;
    }
  }
  adopt(view, certificate, from, out);
  return true;
}

void HotStuff::adopt(const View& view, const HotStuffCertificatePtr& certificate, AgentId from, Outbox& out) {
  if (certificate->view > high_->view) {
    high_ = certificate;
    enter(view, high_->view + 1, nullptr, out);
  }
  update(view, *certificate, from, out);
  votes_.forget(high_->view);
}

void HotStuff::update(const View& view, const HotStuffCertificate& certificate, AgentId from, Outbox& out) {
  if (certificate.block.height < tree_.root().height) return;
  const HotStuffBlockPtr& b2 = tree_.find(certificate.block);
  if (!b2) {
    if (certificate.view == high_->view) fetch(view, certificate.block, from, out);
    return;
  }
  if (certificate.view > certified_) {
    certified_ = certificate.view;
    out.put(Emit{certificate.event(view.peers)});
  }
  const HotStuffBlockPtr& b1 = tree_.find(b2->justify->block);
  if (!b1) return;  // committed long ago
  lock_.raise(b2->justify->block, b1->view);
  const HotStuffBlockPtr& b0 = tree_.find(b1->justify->block);
  if (!b0 || b0->height <= tree_.root().height) return;
  if (b2->view == b1->view + 1 && b1->view == b0->view + 1) commit(view, b1->justify->block, certificate.view, out);
}

// Commit: a block and its ancestors, the lowest first (onCommit).

void HotStuff::commit(const View& view, const BlockName& name, std::uint64_t known_by, Outbox& out) {
  const std::uint64_t root = tree_.root().height;
  tree_.set_history(transfer_.decisions_to_keep(view.now, std::max(name.height, root)));
  for (const HotStuffBlockPtr& block : tree_.commit(name)) {
    out.put(Emit{block->decided()});
    service_.execute(view, block->view, block->height, block->name().digest, block->batch->requests, answers_);
    transfer_.executed(block->height, block->view, block->name().digest, service_);
    if (!block->batch->requests.empty()) untold_ = known_by;
  }
  pacemaker_.progressed();
  if (view.disk) store_commit(view, root, out);
}

// Accuse: with two statements, or a false one, that the accused has signed.

/// False if this leader has signed another block for the view.
bool HotStuff::is_only_proposal(AgentId from, const BlockName& name, const HotStuffBlockPtr& block, Outbox& out) {
  const auto known = std::partition_point(proposals_.begin(), proposals_.end(),
                                          [&](const HotStuffBlockPtr& other) { return other->view < block->view; });
  if (known != proposals_.end() && (*known)->view == block->view) {
    if ((*known)->name() == name) return true;
    accuse(from, Offence::equivocation, *block, {*known, block}, true, out);
    return false;
  }
  proposals_.insert(known, block);
  if (proposals_.size() == 2 * kProposalsKept)
    proposals_.erase(proposals_.begin(), proposals_.begin() + kProposalsKept);
  return true;
}

void HotStuff::accuse(AgentId accused, Offence offence, const HotStuffBlock& block, std::vector<RecordPtr> evidence,
                      bool transferable, Outbox& out) {
  accusations_.accuse(accused, offence, block.view, block.height, std::move(evidence), transferable, out);
}

namespace {

class Order final : public LeaderOrder {
 public:
  Order(const HotStuffReigns& reigns, const Group& group) : reigns_(reigns), replicas_(group.agents), stake_(group) {}
  AgentId leader(std::uint64_t view, std::uint64_t) const override {
    return replicas_[reigns_.leader(std::max<std::uint64_t>(view, 1), stake_)];
  }

 private:
  const HotStuffReigns reigns_;
  const AgentRange replicas_;
  const Stake stake_;
};

constexpr SizeOption kHotstuffSizeOptions[] = {{HotStuffProposal::kName, "proposals", "digests"},
                                               {HotStuffProposal::kName, "batch_bytes"},
                                               {HotStuffNewView::kName, "certificates", "combined"},
                                               {StateChunk::kName, "state"}};

Duration time_of_failed_views(const Value& resolved, std::uint64_t views) {
  const auto options = resolved_options<HotStuffOptions>(resolved);
  return sum_of_grown_timeouts(options.timeout, options.backoff, views, options.timeout_max);
}

const bool registered =
    ProtocolCatalog::add<HotStuff>({.name = "hotstuff",
                                    .family = "consensus",
                                    .summary = "chained HotStuff with a pacemaker (PODC 2019)",
                                    .persists = true,
                                    .traits = {.reads = "crypto",
                                               .replica = {.quorum = QuorumRule::all_but_f,
                                                           .leader_timeout = "timeout",
                                                           .rotates_leader = true,
                                                           .orders_reads = true,
                                                           .votes = VotePattern::through_leader,
                                                           .phases = 3,
                                                           .syncs = 8,
                                                           .counts_stake = true,
                                                           .honest_views = 4},
                                               .idle_when_silent = true,
                                               .retry_timer = {"resend", HotStuff::kResendTimer},
                                               .size_options = kHotstuffSizeOptions,
                                               .known_peers = true}}) &&
    declare_promises(
        "hotstuff",
        {.checks = "agreement, validity, integrity, total_order, certificates, belief, durability, accountability",
         .failed_views = time_of_failed_views}) &&
    declare_timers("hotstuff", {{HotStuff::kViewTimer, "timeout"},
                                {HotStuff::kFetchTimer, "fetch"},
                                {HotStuff::kAwaitTimer, "awaited_block"},
                                {HotStuff::kResendTimer, "resend"},
                                {HotStuff::kTransferTimer, "state_transfer"},
                                {HotStuff::kReconnectionTimer, "reconnection"}});
const bool leads = declare_weighted_leader_order(
    "hotstuff", [](const Value& written, const Group& replicas) -> std::unique_ptr<const LeaderOrder> {
      const auto options = resolved_options<HotStuffOptions>(written);
      const HotStuffReigns reigns{options.reign, options.leaders, options.first_leader.value_or(0)};
      return std::make_unique<Order>(reigns, replicas);
    });

}  // namespace
}  // namespace conclave
