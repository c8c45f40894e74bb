// PBFT: Castro and Liskov, "Practical Byzantine Fault Tolerance", OSDI 1999; with what "Practical Byzantine Fault
// Tolerance and Proactive Recovery" (TOCS 2002) says of batches and retransmission. Names are the papers'.
//
// n >= 3f + 1 replicas execute the same requests in the same order although f of them may do anything. In view v the
// replica v mod n is the primary; the others are backups. Requests travel in batches; each batch has a slot, its
// sequence number. The chapters:
//
//   normal_case.cpp   a batch gets its slot: pre-prepare, prepare, commit, execution, reply
//   checkpoints.cpp   what the log may forget, and how a replica that has fallen behind gets the state
//   view_change.cpp   a primary is given up, and what it may have decided is kept
//   short_new_view.cpp   the same with a NEW-VIEW that names view changes by digest
//   recovery.cpp      lost messages are sent again
//   decisions.cpp     a replica that has left a view alone learns its decisions
//   catch_up.cpp      a replica that is far behind replays the log
//   persistence.cpp   what a replica writes to its disk, and how it restarts from it
//   accusations.hpp   who lies, and what proves it
//   detail/view.hpp   the view and its primary, and whether the replica is active in it
//   detail/slot_log.hpp   the slots, and how far they are accepted and executed
//   detail/catch_up.hpp   whom a replica that is behind asks, and when it stops
//   detail/restart_query.hpp   when a restarted replica asks again, and when it may propose
//   certificates.cpp  the proofs, as pure functions
//   options.cpp       the options, and the defaults that follow from the deployment
//
//                          no NEW-VIEW in time: v + 1, twice the patience
//                                     .-----------.
//        a request waits too long     |           v
//   +----------------+  or f + 1 gave up   +-------------------+   NEW-VIEW with a quorum's
//   | active in view | ------------------> | waiting for the   |   VIEW-CHANGEs is valid
//   | v              |                     | new view v + 1    | ---------> active in view v + 1
//   +----------------+                     +-------------------+
//
// Why it is safe, in one sentence a chapter: in one view no two digests are prepared for a slot, as two quorums share
// an honest replica and it prepares one; what is decided was prepared at f + 1 honest replicas, one of which is in the
// quorum of every later NEW-VIEW and brings its certificate; and nothing is forgotten before a quorum has its effects
// in a signed state. Why it is live: once the network delivers, views that double in length last long enough, f + 1
// impatient replicas pull the others along, and what was lost is sent again.
//
// Messages of one batch, without faults: n - 1 pre-prepares, (n - 1)^2 prepares, n (n - 1) commits, n replies a
// request.
//
// Authentication is by signatures, as in section 4. Commits can bear authenticators (MACs) instead, as in section 5,
// for no certificate holds them. Proposals, prepares and checkpoints cannot: what a certificate holds must convince
// others, and a view change without certificates, that of the TOCS paper, is another protocol.

#include "core/catalog.hpp"
#include "core/leader_order.hpp"
#include "core/promises.hpp"
#include "core/quorum.hpp"
#include "core/timer_names.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/pbft/replica.hpp"
#include "protocols/consensus/pbft/timers.hpp"
#include "protocols/consensus/resilience.hpp"

namespace conclave {

namespace {

std::uint32_t quorum_of(const Pbft::Options& options, const Deployment& deployment) {
  const std::uint32_t n = deployment.group.agents.count;
  return byzantine_quorum(n, options.f.value_or(most_faulty(n)));
}

}  // namespace

Pbft::Pbft(const Options& options, const Deployment& deployment)
    : group_{deployment.group.agents, quorum_of(options, deployment), options.first_leader.value_or(0)},
      n_(group_.replicas.count),
      f_(options.f.value_or(most_faulty(n_))),
      state_bytes_(options.state),
      macs_(options.commits == CommitProof::macs),
      mac_cost_(options.mac),
      context_(options.context.make(deployment)),
      form_(options.certificates),
      short_new_views_(options.new_view == NewViewForm::digests),
      path_(deployment.estimate.between(group_.replicas, group_.replicas)),
      pacing_(options.retransmit, options.resend, deployment, deployment.group),
      adaptation_(options.batch_bytes, options.adapt_batches, options.view_timeout, deployment),
      rotation_(n_),
      service_(options.reply),
      checkpoints_(options.checkpoint, options.window),
      proposer_({options.batch, options.pipeline, options.batch_delay, ByteBudget(options.batch_bytes)}),
      held_(options.window, group_.replicas.first),
      view_timer_(options.view_timeout, options.extend_view_timeout.value_or(false), options.backoff),
      resend_timer_(options.resend),
      restart_query_({kSlotsAgainMax, options.window, options.resend}, /*is_new_instance=*/deployment.instance > 0),
      accusations_(deployment) {
  StateTransfer transfer({f_, options.window, options.state, {kPbftTransferTimer}}, pacing_, deployment);
  if (transfer.has_chunks()) transfer_ = std::make_unique<StateTransfer>(std::move(transfer));
}

void Pbft::step(const View& view, const Input& input, Outbox& out) {
  for (Count& count : counts_) count.voters = nullptr;
  match(
      input, [&](const Message& message) { hear(view, message, out); },
      [&](const TimerFired& timer) {
        switch (timer.key.name) {
          case kPbftViewTimer: return on_view_timer(view, out);
          case kPbftCatchUpTimer: return retry_catch_up(view, true, out);
          case kPbftTransferTimer: return transfer_->on_timer(view, log_.executed(), out);
          case kPbftResendTimer: return resend(view, out);
          case kPbftAssemblyTimer: return fetch_view_changes(view, out);
          case kPbftRestartTimer: return restart_query_.on_timer(), tell_status(view, out);
          case kPbftReconnectionTimer: return on_reconnection_timer(view, out);
          case kPbftLinkTimer: return proposer_.on_link_timer();
          case kPbftBatchTimer: return proposer_.on_batch_timer();
        }
      },
      [&](const Restarted&) { on_restart(view, out); },
      [&](const WorkFinished& sync) {
        if (const RecordPtr vote = unsynced_.take(sync)) on_synced(view, vote, out);
      },
      [&](const Start&) {
        if (restarts_from_disk(view)) return recover(view, out);
        if (view.now <= kStartOfRun) restart_query_.end_recovery();  // a twin starts with the others
        if (restart_query_.recovering()) ask_what_it_missed(view, out);
      });
  propose_waiting(view, out);
  if (view.disk) bound_log(view, out);
  keep_time(view, out);
  adaptation_.record(view, input, pacing_, out);
  pacing_.record(view, out);
}

void Pbft::hear(const View& view, const Message& message, Outbox& out) {
  if (view.peers.contains(message.from) && !message.body->as<ClientRequest>()) {
    hear_replica(view, message, out);
  } else if (message.body->as<ClientRequest>()) {
    on_request(view, message.from, std::static_pointer_cast<const ClientRequest>(message.body), out);
  } else if (const auto* query = message.body->as<ClientQuery>()) {
    if (log_.executed() >= reads_from_ && view.crypto.verify(*query, message.from))
      service_.answer(view, view_.number(), *query, out);
  }
}

void Pbft::hear_replica(const View& view, const Message& message, Outbox& out) {
  const AgentId from = message.from;
  const RecordPtr& body = message.body;
  const bool handled =
      dispatch<PbftPrepare, PbftCommit, PbftMacCommit, PbftPrePrepare, PbftCheckpoint, PbftViewChange, PbftNewView,
               PbftStatus, PbftContent, PbftStable, PbftFetch, PbftState, PbftShortNewView, PbftViewChangeNotice,
               PbftViewChangeFetch, PbftViewChanges, PbftDecisions, PbftDecisionFetch, PbftBatchFetch, PbftBatches,
               PbftProbe>(
          *body,
          Overload{
              [&](const PbftPrepare&) { on_prepare(view, from, body, out); },
              [&](const PbftCommit&) { on_commit(view, from, body, out); },
              [&](const PbftMacCommit& commit) { on_mac_commit(view, from, commit, out); },
              [&](const PbftPrePrepare&) { on_pre_prepare(view, from, body, out); },
              [&](const PbftCheckpoint&) { on_checkpoint(view, from, body, out); },
              [&](const PbftViewChange&) { on_view_change(view, from, body, out); },
              [&](const PbftNewView&) { on_new_view(view, from, body, out); },
              [&](const PbftStatus& status) { on_status(view, from, status, out); },
              [&](const PbftContent& content) { on_content(view, content, out); },
              [&](const PbftStable&) { on_stable(view, from, std::static_pointer_cast<const PbftStable>(body), out); },
              [&](const PbftFetch& fetch) { on_fetch(view, from, fetch, out); },
              [&](const PbftState& answer) { on_state(view, from, answer, out); },
              [&](const PbftShortNewView&) { on_short_new_view(view, from, body, out); },
              [&](const PbftViewChangeNotice& notice) { on_view_change_notice(from, notice, out); },
              [&](const PbftViewChangeFetch& fetch) { on_view_change_fetch(view, from, fetch, out); },
              [&](const PbftViewChanges& answer) { on_view_changes(view, message.from, answer, out); },
              [&](const PbftDecisions& decisions) { on_decisions(view, from, decisions, out); },
              [&](const PbftDecisionFetch& fetch) { on_decision_fetch(view, from, fetch, out); },
              [&](const PbftBatchFetch& fetch) { on_batch_fetch(view, from, fetch, out); },
              [&](const PbftBatches& answer) { on_batches(view, from, answer, out); },
              [&](const PbftProbe& probe) { on_probe(view, from, probe, out); },
          });
  if (!handled) hear_transfer(view, message, out);
}

// Time: the view timer runs while the oldest waiting request does, the resend timer while anything is left to do. With
// nothing to do, no timer runs.

void Pbft::keep_time(const View& view, Outbox& out) {
  if (view_.active()) {
    const auto awaited = leads(view) ? std::nullopt : service_.oldest_arrival();
    if (awaited != view_timer_.awaited()) view_timer_.await_request(view.now, awaited, out);
  }
  const bool idle = view_.active() && !restart_query_.recovering() && !checkpoints_.target() && !service_.waiting() &&
                    std::max(heard_most_, log_.accepted()) <= log_.executed();
  const bool outdated = resend_timer_.follows_timeout() && resend_timer_.moved_to({view_.number(), log_.executed()});
  if (idle == resend_timer_.running() || outdated) watch(!idle, view, out);
  if (restart_query_.open()) follow_restart_query(view, idle, out);
}

/// Whether there is something to be sent again if nothing moves.
void Pbft::watch(bool busy, const View& view, Outbox& out) {
  progressed(view);
  busy ? resend_timer_.set(pacing_, out) : resend_timer_.cancel(out);
}

/// Timers and messages are gone; promises are kept, as they were on disk. The others know what was missed.
void Pbft::on_restart(const View& view, Outbox& out) {
  resend_timer_.on_restart();
  proposer_.on_restart();
  checkpoints_.end_fetch();
  assemblies_.clear();
  catch_up_.stop();
  if (transfer_) transfer_->restart();
  view_timer_.on_restart(view.now, out);
  ask_what_it_missed(view, out);
}

void Pbft::ask_what_it_missed(const View& view, Outbox& out) {
  restart_query_.on_restart();
  tell_status(view, out);
}

void Pbft::on_reconnected(const View& view, Outbox& out) {
  reconnection_.on_reconnected(log_.executed(), out);
  // The cut explains why its attempts have failed, so it need not back off.
  if (resend_timer_.running() && resend_timer_.attempt() > 0) watch(true, view, out);
}

/// A replica that was cut off asks as one that has restarted. That takes the votes of a quorum, so in a large group it
/// first finds out whether it has missed anything.
void Pbft::on_reconnection_timer(const View& view, Outbox& out) {
  if (!reconnection_.on_timer(log_.executed(), !resend_timer_.running(), out)) return;
  if (ReconnectionWatch::asks_all(view)) return ask_what_it_missed(view, out);
  reconnection_.ask(view, share(PbftProbe{.view = view_.number(), .executed = log_.executed()}), {primary()}, out);
}

void Pbft::on_probe(const View& view, AgentId from, const PbftProbe& probe, Outbox& out) {
  const PbftProbe own{.view = view_.number(), .executed = log_.executed(), .is_answer = true};
  if (!probe.is_answer && own.is_ahead_of(probe)) out.send(from, share(own));
  if (probe.is_answer && probe.is_ahead_of(own) && reconnection_.take_answer()) ask_what_it_missed(view, out);
}

namespace {

class Order final : public LeaderOrder {
 public:
  explicit Order(const PbftGroup& group) : group_(group) {}
  AgentId leader(std::uint64_t view, std::uint64_t) const override { return group_.primary(view); }

 private:
  const PbftGroup group_;
};

constexpr SizeOption kPbftSizeOptions[] = {{PbftNewView::kName, "certificates", "combined"},
                                           {PbftNewView::kName, "new_view", "digests"},
                                           {PbftViewChange::kName, "certificates", "combined"},
                                           {PbftViewChange::kName, "checkpoint"},
                                           {PbftPrePrepare::kName, "batch_bytes"},
                                           {StateChunk::kName, "state"}};

Duration time_of_view_changes(const Value& resolved, std::uint64_t views) {
  const auto options = resolved_options<Pbft::Options>(resolved);
  constexpr std::uint64_t kGrowthStepsMax = 6;  // PbftViewTimer has the same limit.
  const Duration most = grown_timeout(options.view_timeout, options.backoff, kGrowthStepsMax);
  return sum_of_grown_timeouts(options.view_timeout, options.backoff, views, most);
}

const bool registered =
    ProtocolCatalog::add<Pbft>(
        {.name = "pbft",
         .family = "consensus",
         .summary = "Practical Byzantine Fault Tolerance (OSDI 1999)",
         .persists = true,
         .traits = {.reads = "crypto",
                    .replica = {.quorum = QuorumRule::byzantine,
                                .leader_timeout = "view_timeout",
                                .why_no_stake = "its certificates and its view change count replicas, as in the paper"},
                    .idle_when_silent = true,
                    .retry_timer = {"resend", kPbftResendTimer, true},
                    .size_options = kPbftSizeOptions,
                    .known_peers = true}}) &&
    declare_promises(
        "pbft",
        {.checks = "agreement, validity, integrity, total_order, certificates, belief, durability, accountability",
         .leader_change = Pbft::longest_view_change,
         .failed_views = time_of_view_changes}) &&
    declare_timers("pbft", {{kPbftViewTimer, "view_timeout"},
                            {kPbftResendTimer, "resend"},
                            {kPbftBatchTimer, "batch_delay"},
                            {kPbftLinkTimer, "link"},
                            {kPbftAssemblyTimer, "new_view_assembly"},
                            {kPbftCatchUpTimer, "catch_up"},
                            {kPbftTransferTimer, "state_transfer"},
                            {kPbftRestartTimer, "restart_query"},
                            {kPbftReconnectionTimer, "reconnection"}});
const bool leads =
    declare_leader_order("pbft", [](const Value& written, AgentRange replicas) -> std::unique_ptr<const LeaderOrder> {
      const std::uint32_t first = resolved_options<Pbft::Options>(written).first_leader.value_or(0);
      return std::make_unique<Order>(PbftGroup{.replicas = replicas, .first_primary = first});
    });

}  // namespace
}  // namespace conclave
