// Mysticeti-C: Babel et al., "Mysticeti: Reaching the Latency Limits with Uncertified DAGs", NDSS 2025.
//
// In each round, each validator broadcasts one signed block. It holds requests, and refers to a quorum of blocks of the
// previous round. There are no other votes: each validator reads the decisions from its own copy of the DAG.
//
//   round     r          r + 1        r + 2
//             L <------- v <--------- c        L: the block of a leader
//             .  \------ v <--------- c        v: a vote, which refers to L
//             .   \----- v <--------- c        c: a certificate, which refers to a quorum of votes
//             .          .            .        a quorum of certificates commits L, three message delays after it left
//
// Every round has leaders, so these waves overlap. Slots are output in order. A committed leader orders all blocks of
// its history that are not ordered yet.
//
// Why it is safe. An honest validator makes one block per round, and a block votes for one block per slot. Two quorums
// share an honest validator, so at most one block of a slot has a certificate, and none if a quorum voted for nothing.
// After a direct commit, every block from round r + 3 on descends from a certificate. So does every anchor, and the
// indirect rule commits too. Two indirect decisions agree because they have the same anchor.
//
// Why it is live. Validators wait for the leaders' blocks and for the votes on them, up to a timeout. Once the network
// is timely, an honest leader is therefore committed directly, and decides earlier slots as their anchor.
//
//   mysticeti.cpp     a block is checked and accepted; decided slots are executed
//   rounds.cpp        when a validator makes a block, and what is in it
//   committer.cpp     the decision rules
//   linearizer.hpp    the order of blocks, and the horizon of garbage collection
//   dag.cpp           the accepted blocks
//   fetcher.cpp       blocks with missing parents; block_server.cpp answers their requests
//   header.cpp        blocks without their operations, for a validator that has installed a snapshot
//   transactions.cpp  the validator's own workload
//   persistence.cpp   the disk
//   options.cpp       the options, and the defaults that follow from the deployment
//   forensics.cpp     the evidence after a violation of agreement

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include "core/catalog.hpp"
#include "core/dispatch_to.hpp"
#include "core/promises.hpp"
#include "core/reporting.hpp"
#include "core/timer_names.hpp"
#include "protocols/consensus/admission.hpp"
#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/mysticeti/linearizer.hpp"
#include "protocols/consensus/mysticeti/validator.hpp"
#include "protocols/consensus/persistence.hpp"
#include "words/consensus/dag_events.hpp"

namespace conclave {

namespace {

/// Blocks of one round and author that are kept although no other block needs them.
constexpr std::size_t kUnsolicitedVersionsMax = 2;

}  // namespace

Mysticeti::Mysticeti(const Options& options, const Deployment& deployment)
    : options_(options),
      validators_(deployment.group.agents),
      self_(validators_.rank(deployment.self)),
      schedule_(options, Stake(deployment.group)),
      context_(options.context.make(deployment)),
      pacing_(options.retransmit, options.resend, deployment, deployment.group),
      adaptation_(options.batch_bytes, options.adapt_batches, options.timeout, deployment),
      dag_(schedule_.stake()),
      committer_(schedule_),
      fetcher_(options, pacing_, validators_.count, {{kFetch}, {kRetry}}),
      server_(pacing_, deployment.estimate.between(validators_, validators_).round_trip()),
      service_(options.reply),
      transfer_({most_faulty(validators_.count), options.history, options.state, {kTransfer}},
                RetransmitPacing(options.retransmit,
                                 std::max(options.resend, retry_period(options.timeout, options.resend, deployment)),
                                 deployment, deployment.group),
                deployment),
      accusations_(deployment),
      absent_(options.skip_absent_leaders, validators_, deployment.self) {}

void Mysticeti::step(const View& view, const Input& input, Outbox& out) {
  match(
      input,
      [&](const Start&) {
        if (restarts_from_disk(view)) recover(view, out);
        if (view.now > kStartOfRun) fetcher_.restart();
      },
      [&](const Message& message) { hear(view, message, out); },
      [&](const Request& request) { on_transaction(view, request, out); },
      [&](const TimerFired& timer) { on_timer(view, static_cast<Timer>(timer.key.name), out); },
      [&](const WorkFinished& sync) { on_synced(view, sync, out); }, [&](const Restarted&) { on_restart(view, out); });

  while (try_new_block(view, out)) continue;
  fetcher_.set_paused(transfer_.receiving());
  fetcher_.keep_retrying(busy(), out);
  adaptation_.record(view, input, pacing_, out);
  pacing_.record(view, out);
}

void Mysticeti::hear(const View& view, const Message& message, Outbox& out) {
  if (message.body->as<ClientRequest>()) {
    const auto request = std::static_pointer_cast<const ClientRequest>(message.body);
    admit_request(view, message.from, request, own_round_, context_, service_, accusations_, out);
    return;
  }

  const AgentId from = message.from;
  if (!validators_.contains(from)) return;
  const bool handled = dispatch_to(
      *message.body,
      [&](const MysticetiBlock&) {
        on_block(view, std::static_pointer_cast<const MysticetiBlock>(message.body), from, false, out);
      },
      [&](const MysticetiBlocks& answer) { on_blocks(view, from, {}, answer, out); },
      [&](const MysticetiHeaders& answer) {
        if (const auto* rest = answer.body ? answer.body->as<MysticetiBlocks>() : nullptr)
          on_blocks(view, from, answer.headers, *rest, out);
      },
      [&](const MysticetiFetch& fetch) { on_fetch(view, from, fetch, 0, out); },
      [&](const MysticetiHeaderFetch& asked) {
        if (const auto* fetch = asked.body ? asked.body->as<MysticetiFetch>() : nullptr)
          on_fetch(view, from, *fetch, asked.executed, out);
      },
      [&](const MysticetiStatus& status) { on_status(view, from, status, out); });

  if (handled) return;
  if (const StateSnapshotPtr snapshot = transfer_.hear(view, message, height(), out)) {
    fetcher_.set_paused(false);
    install(view, *snapshot, out);
    accept_and_decide(view, out);
    fetcher_.on_snapshot(view, dag_, validators_.rank(from), out);
  }
}

void Mysticeti::on_transaction(const View& view, const Request& request, Outbox& out) {
  if (context_ && !context_->refusal({view.self, request.number, request.payload_bytes}).empty())
    return Bundler::refuse(request, out);
  transactions_.submit(request);
}

void Mysticeti::on_timer(const View& view, Timer timer, Outbox& out) {
  switch (timer) {
    case kLeader: return on_leader_timeout(out);
    case kRoundDelay: delaying_ = false; return;
    case kFetch: return fetcher_.on_fetch_timer(view, dag_, out);
    case kRetry: return fetcher_.on_retry_timer(view, dag_, own_round_, out);
    case kTransfer: return transfer_.on_timer(view, height(), out);
    case kReconnection:
      if (reconnection_.on_timer(height(), !busy(), out)) fetcher_.restart();
      return;
  }
}

void Mysticeti::on_restart(const View& view, Outbox& out) {
  wait_ = LeaderWait::not_begun;
  delaying_ = false;
  fetcher_.restart();
  transfer_.restart();
  if (unsynced_) publish(view, out);
}

void Mysticeti::on_status(const View& view, AgentId from, const MysticetiStatus& status, Outbox& out) {
  if (status.received < own_round_ && !unsynced_) server_.repeat(view, from, own_, own_sent_at_, out);
  if (status.made > own_round_) fetcher_.on_stalled_peer();

  const std::uint64_t received = fetcher_.received(validators_.rank(from));
  if (!status.reply && status.made > std::max(received, dag_.collected()))
    out.send(from, share(MysticetiStatus{.made = own_round_, .received = received, .reply = true}));
}

/// The bytes that the peer lacks decide on a snapshot, because it may hold many blocks that it cannot accept yet.
/// A referral goes first. Behind the blocks, it would arrive when the peer has just asked another one for more of them.
void Mysticeti::on_fetch(const View& view, AgentId from, const MysticetiFetch& fetch, std::uint64_t executed,
                         Outbox& out) {
  Outbox answer;
  const auto remainder = server_.answer(view, dag_, from, fetch, executed, backlogged_, answer);
  if (remainder.discarded) {
    transfer_.refer(from, out);
  } else if (!fetch.above.empty() && snapshot_is_faster(remainder.bytes, options_.state, pacing_)) {
    transfer_.refer_if_faster(from, std::max(executed, schedule_.last_slot(fetch.reached)), out);
  }
  for (const Effect& effect : answer.effects()) out.put(effect);
}

// From the network into the DAG.

void Mysticeti::on_blocks(const View& view, AgentId from, std::span<const MysticetiHeader> headers,
                          const MysticetiBlocks& answer, Outbox& out) {
  const std::uint64_t before = dag_.arrivals();
  const auto executed = [&](const ClientRequestPtr& request) { return service_.executed(*request); };
  for (const MysticetiHeader& header : headers)
    if (const MysticetiBlockPtr block = header.block(); std::ranges::all_of(block->requests, executed))
      on_block(view, block, from, true, out);
  for (const MysticetiBlockPtr& block : answer.blocks)
    if (block) on_block(view, block, from, true, out);
  fetcher_.on_answer(view, dag_, validators_.rank(from), answer, dag_.arrivals() > before, out);
}

void Mysticeti::on_block(const View& view, const MysticetiBlockPtr& block, AgentId from, bool fetched, Outbox& out) {
  if (block->author >= validators_.count) return;
  const AgentId author = validators_[block->author];
  if (!fetched && from == author) fetcher_.on_direct_block(view, *block);
  if (block->round <= dag_.collected()) return;

  const MysticetiRef ref = block->ref();
  if (dag_.find(ref) || fetcher_.offer_again(ref, validators_.rank(from), fetched)) return;
  if (!accusations_.verify(view, from, block, author, out) || !valid(view, block, out)) return;

  std::vector<MysticetiBlockPtr> versions = dag_.versions(block->round, block->author);
  fetcher_.add_versions(block->round, block->author, versions);
  if (!versions.empty() && author != view.self) {
    accusations_.accuse(author, Offence::equivocation, block->round, block->slot, {versions.front(), block}, true, out);
    fetcher_.on_equivocation(block->author);
    if (versions.size() == 1) out.emit(DagEquivocationSeen{.round = block->round, .author = author});
  }

  if (versions.size() < kUnsolicitedVersionsMax || fetcher_.awaits(ref)) admit(view, block, from, fetched, out);
}

/// Checks a block whose author's signature has been verified. All honest validators come to the same result.
bool Mysticeti::valid(const View& view, const MysticetiBlockPtr& block, Outbox& out) {
  const AgentId author = validators_[block->author];
  const auto reject = [&](bool provable) {
    accusations_.accuse(author, Offence::invalid_proposal, block->round, block->slot, {block}, provable, out);
    return false;
  };

  if (!block->well_formed(schedule_.stake())) return reject(true);
  if (block->slot != schedule_.slot_led_by(block->author, block->round) || block->requests.size() > options_.batch)
    return reject(false);

  for (const ClientRequestPtr& request : block->requests) {
    if (!block->may_carry(request->client, validators_)) return reject(true);
    if (request->client == author) continue;  // a bundle, which the block's signature covers
    if (!service_.authentic(view, request)) return reject(true);
    if (std::string reason = refusal(context_, *request); !reason.empty()) {
      out.emit(ProposalRefused{.proposer = author,
                               .view = block->round,
                               .sequence = block->slot,
                               .digest = block->slot > 0 ? block->ref().digest : request->digest(),
                               .reason = std::move(reason)});
      return reject(false);
    }
  }
  return true;
}

/// Takes a valid block, and does all that follows from it except making a block.
void Mysticeti::admit(const View& view, const MysticetiBlockPtr& block, AgentId from, bool fetched, Outbox& out) {
  if (block->round > dag_.collected() && !dag_.find(block->ref()))
    fetcher_.offer(dag_, block, validators_.rank(from), fetched, out);
  accept_and_decide(view, out);
}

void Mysticeti::accept_and_decide(const View& view, Outbox& out) {
  while (const MysticetiBlockPtr block = fetcher_.take_ready(dag_)) {
    if (view.disk && block != own_) unstored_.push_back(block);
    accept(view, block);
    while (const auto decision = committer_.take_decision()) output(view, *decision, out);
  }
}

void Mysticeti::accept(const View& view, const MysticetiBlockPtr& block) {
  if (block->round > dag_.latest(block->author) && timely(view, block->round))
    absent_.on_message(validators_[block->author]);
  dag_.add(block);
  if (block->header_only) dag_.mark_executed(block->ref(), height());
  committer_.count(dag_, *block);

  // it made the block before it lost its state
  if (block->author == self_ && block->round > own_round_ && !unsynced_) {
    own_ = block;
    own_round_ = block->round;
  }

  // A request in an old block is proposed again at once, because that block may never be ordered.
  if (block->round + 1 < own_round_) return;
  for (const ClientRequestPtr& request : block->requests)
    if (request->client == validators_[self_] || !validators_.contains(request->client))
      in_blocks_.emplace(request->client, request->number);
}

// From decisions to results.

void Mysticeti::output(const View& view, const MysticetiCommitter::Decision& decision, Outbox& out) {
  const std::uint64_t slot = decision.slot, round = schedule_.round_of(slot);
  const Digest digest = decision.leader ? decision.leader->digest : Digest{};
  if (decision.leader && decision.direct)
    out.emit(Certified{.phase = "certificate",
                       .view = round,
                       .sequence = slot,
                       .digest = digest,
                       .group_first = validators_.first,
                       .voters = decision.certifiers.words()});

  out.emit(Decided{.view = round, .sequence = slot, .digest = digest});
  const auto blocks = decision.leader ? linearize(dag_, *decision.leader) : std::vector<MysticetiBlockPtr>();
  out.emit(DagLeaderDecided{.round = round,
                            .sequence = slot,
                            .leader = validators_[schedule_.leader(slot)],
                            .committed = decision.leader.has_value(),
                            .direct = decision.direct,
                            .blocks = blocks.size()});

  Outbox replies;
  for (const MysticetiBlockPtr& block : blocks) {
    if (block->author == self_) lagging_ = false;
    dag_.mark_executed(block->ref(), slot);
    service_.execute(view, round, slot, digest, block->requests, view.disk ? replies : out);
    for (const ClientRequestPtr& request : block->requests) in_blocks_.erase({request->client, request->number});
  }
  put_unheld(view, replies, out);
  transactions_.complete(service_, out);

  transfer_.executed(slot, round, digest, service_);
  collect_garbage(view);
  if (view.disk && transfer_.snapshot_height() == slot) compact_log(view, false, out);
}

/// The requests of a block that was never ordered still wait in the service of its author, who proposes them again.
void Mysticeti::collect_garbage(const View& view) {
  const auto horizon = [&](std::uint64_t after_slot) {
    return last_collected_round(schedule_.round_of(after_slot + 1), options_.gc_depth);
  };
  for (const MysticetiBlockPtr& block : dag_.collect(horizon(height()))) {
    if (block->author == self_) lagging_ = true;
    for (const ClientRequestPtr& request : block->requests) in_blocks_.erase({request->client, request->number});
  }

  committer_.collect(dag_.collected());
  fetcher_.collect(dag_);

  const std::uint64_t outdated =
      horizon(height() - std::min(height(), transfer_.decisions_to_keep(view.now, height())));
  dag_.discard(server_.discardable(view.now, outdated, options_.replay_lag_max()));
}

/// A snapshot does not say which blocks were ordered. Ordering them again changes nothing, because the service executes
/// no request twice.
void Mysticeti::install(const View& view, const StateSnapshot& snapshot, Outbox& out) {
  service_.restore(*snapshot.state);
  transactions_.complete(service_, out);
  committer_.skip_past(snapshot.height);
  fetcher_.on_installed(snapshot.height, schedule_.round_of(snapshot.height));

  collect_garbage(view);
  dag_.discard(dag_.collected());
  if (view.disk) compact_log(view, true, out);
  while (const auto decision = committer_.take_decision()) output(view, *decision, out);
}

namespace {

class MysticetiLeaders final : public LeaderOrder {
 public:
  MysticetiLeaders(const MysticetiOptions& options, const Group& group)
      : schedule_(options, Stake(group)), validators_(group.agents) {}
  AgentId leader(std::uint64_t view, std::uint64_t slot) const override { return leaders(view, slot).front(); }
  /// Views count from 0 elsewhere, so view 0 stands for round 1.
  std::vector<AgentId> leaders(std::uint64_t view, std::uint64_t) const override {
    const std::uint64_t round = std::max<std::uint64_t>(view, 1);
    std::vector<AgentId> all;
    for (std::uint64_t slot = schedule_.first_slot(round); slot <= schedule_.last_slot(round); slot++)
      if (const AgentId id = validators_[schedule_.leader(slot)]; std::ranges::find(all, id) == all.end())
        all.push_back(id);
    return all;
  }

 private:
  const MysticetiSchedule schedule_;
  const AgentRange validators_;
};

constexpr SizeOption kMysticetiSizeOptions[] = {{MysticetiBlock::kName, "batch_bytes"}, {StateChunk::kName, "state"}};

const bool registered =
    ProtocolCatalog::add<Mysticeti>({.name = "mysticeti",
                                     .family = "consensus",
                                     .summary = "Mysticeti-C: consensus on an uncertified DAG of blocks (2024)",
                                     .persists = true,
                                     .traits = {.reads = "workload, workload.payload, crypto",
                                                .serves = "transactions",
                                                .replica = {.quorum = QuorumRule::two_thirds,
                                                            .leader_timeout = "timeout",
                                                            .rotates_leader = true,
                                                            .orders_reads = true,
                                                            .phases = 5,
                                                            .syncs = 6,
                                                            .counts_stake = true,
                                                            .every_replica_proposes = true},
                                                .idle_when_silent = true,
                                                .retry_timer = {"resend", Mysticeti::kRetry},
                                                .size_options = kMysticetiSizeOptions,
                                                .known_peers = true,
                                                .finite_work = true}}) &&
    declare_promises("mysticeti", {.checks = "agreement, validity, integrity, total_order, certificates, belief, "
                                             "durability, accountability, progress if workload is given",
                                   .timers = "round_delay"}) &&
    declare_weighted_leader_order("mysticeti",
                                  [](const Value& written, const Group& group) -> std::unique_ptr<const LeaderOrder> {
                                    return std::make_unique<MysticetiLeaders>(
                                        resolved_options<MysticetiOptions>(written), group);
                                  }) &&
    add_phrases({{"leader_skipped", "does not wait for {@leader}, the absent leader of view {view}"},
                 {"dag_block_made", "makes block {digest} of round {round} with {requests|request}"},
                 {"dag_equivocation_seen", "has two blocks of {@author} for round {round}"},
                 {"dag_leader_decided", "outputs slot {sequence} of {@leader} (round {round}, {blocks|block})"}}) &&
    declare_timers("mysticeti", {{Mysticeti::kLeader, "timeout"},
                                 {Mysticeti::kRoundDelay, "round_delay"},
                                 {Mysticeti::kFetch, "fetch_delay"},
                                 {Mysticeti::kRetry, "resend"},
                                 {Mysticeti::kTransfer, "state_transfer"},
                                 {Mysticeti::kReconnection, "reconnection"}});

}  // namespace
}  // namespace conclave
