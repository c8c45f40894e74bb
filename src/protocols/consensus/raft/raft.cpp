// Raft: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014, and Ongaro's
// thesis, "Consensus: Bridging Theory and Practice", 2014. The crash-fault baseline: replicas may stop and come back
// with what they had on disk, messages may be lost, doubled and reordered, but nobody lies. A majority must be up: n >=
// 2f + 1.
//
//   client     leader of term t        followers
//     | request   |                      |
//     |---------->| appends to its log   |
//     |           |--- append_entries -->| append, if the entry before is theirs too
//     |           |<------- reply -------|
//     |<-- reply -| committed by a majority: execute, answer
//     |           |--- append_entries -->| the next one, or a heartbeat, says what is committed: execute
//
// Time is cut into terms with at most one leader each. Who hears of no leader for an election timeout starts a term of
// its own and asks for votes; the timeouts are drawn at random, so that usually one is first. A replica has one vote a
// term and gives it to nobody whose log lacks what its own has.
//
// Why it is safe. Election Safety: two majorities share a replica, and that has one vote. Leader Completeness: what is
// committed is in the logs of a majority, and whoever wins an election has the vote of one of these, hence a log that
// is no worse. So every later leader has it, and no leader overwrites its own log. The argument needs that the entry
// which a majority holds is of the *leader's own term*: an older one may be overwritten though a majority has it
// (figure 8). So a leader counts only for its own entries, what stands before them is committed with them, and it
// begins its term with a no-op to have one.
//
// Messages of one request, without faults: n - 1 append_entries, n - 1 replies; two message delays until the leader
// decides, four until the client knows.
//
// Two options for networks in which not everyone hears everyone. `pre_vote` (thesis, section 9.6): before a replica
// starts a term it asks whether it could win, and who hears a leader says no; without it one replica that the leader
// cannot reach deposes it for ever. `check_quorum` (section 6.2): a leader that has not heard from a majority for an
// election timeout steps down; without it one that nobody can follow keeps others from looking for a better one.
//
// A follower passes requests on to the leader, or keeps them until it knows one.
//
// The chapters:
//
//   raft.cpp          terms, timers, restarts
//   options.cpp       the options, and the defaults that follow from the deployment
//   elections.cpp     who leads a term: sections 5.2 and 5.4.1
//   replication.cpp   its log becomes everyone's, and is executed: sections 5.3 and 5.4.2
//   snapshots.cpp     log compaction, and followers that need the state instead of entries: section 7
//   reads.cpp         ReadIndex and leases: section 6.4 of the thesis
//   storage.cpp       writes to the disk, and recovery from it
//   reconfiguration.cpp   joint consensus, and newcomers that catch up: section 6
//   detail/term.hpp   the term, the vote and the role, which change together
//   detail/read_index.hpp   unanswered reads, and the leader checks that confirm them
//   timing.hpp        continuous timers, or etcd's ticks
//   group_rule.cpp    options that are unsafe, or that conflict with the disk, the clocks or the clients

#include "core/assert.hpp"
#include "core/groups/group_stack.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/raft/replica.hpp"
#include "words/consensus/reconfiguration.hpp"

namespace conclave {

Raft::Raft(const Options& options, const Deployment& deployment)
    : options_(options),
      plan_(deployment.group.plan),
      n_(deployment.group.agents.count),
      majority_(crash_quorum(n_)),
      pacing_(options.retransmit, options.heartbeat, deployment, deployment.group),
      adaptation_(options.batch_bytes, options.adapt_batches, options.election_timeout + options.election_spread,
                  deployment),
      first_incarnation_(deployment.instance == 0),
      costs_(deployment.estimate.of(deployment.group.agents)),
      layers_(stack_layers(deployment.estimate, deployment.group).size()),
      timing_(options.tick),
      relay_budget_(options.retransmit, backlog_limit(), deployment),
      reads_(n_, options.lease.value_or(options.safe_lease(options.max_drift.share().value()))) {}

void Raft::step(const View& view, const Input& input, Outbox& out) {
  if (view.disk && !std::holds_alternative<Start>(input)) compact_disk(view, out);
  const std::uint64_t last_index = log_.last_index(), executed = executed_;
  match(
      input,
      [&](const Start&) {
        recover(view, out);
        if (plan_ && !first_incarnation_ && configured_.stage == 0) out.emit(StageConfigured{});
        start(view, out);
        if (options_.first_election_timeout && first_incarnation_) await_first_election(view, out);
        if (options_.first_leader && first_incarnation_) elect_first_leader(view, out);
      },
      [&](const Restarted&) { on_restart(view, out); },
      [&](const TimerFired& fired) { on_timer(view, fired.key, out); },
      [&](const Message& message) { on_message(view, message, out); },
      [&](const WorkFinished& sync) {
        if (sync.completed) on_synced(view, sync.key, out);
      });
  steps_since_heartbeat_++;
  if (is_heartbeat_overdue(view)) on_heartbeat(view, out);
  if (term_.leads()) note_work(view, input, log_.last_index() - last_index, executed_ - executed);
  if (is_too_slow(view)) {
    out.emit(PhaseTimedOut{.phase = "heartbeat", .view = term_.number()});
    follow(view, term_.number(), out);
  }
  if (plan_) advance_plan(view, out);
  adaptation_.record(view, input, pacing_, out);
  // Only committed entries are executed, and only executed entries are discarded.
  CONCLAVE_ASSERT(log_.base() <= executed_ && executed_ <= commit_);
}

void Raft::on_timer(const View& view, TimerKey key, Outbox& out) {
  if (key == kPeriodicSync) return on_periodic_sync(view, out);
  if (key == kChangeDue) return await_change(view, out);
  key == kHeartbeat ? on_heartbeat(view, out) : on_election_timeout(view, out);
}

void Raft::on_message(const View& view, const Message& message, Outbox& out) {
  const AgentId from = message.from;
  if (message.body->as<ClientRequest>())
    return on_request(view, std::static_pointer_cast<const ClientRequest>(message.body), out);
  if (message.body->as<ClientQuery>())
    return on_read(view, std::static_pointer_cast<const ClientQuery>(message.body), out);
  if (!view.peers.contains(from) || from == view.self) return;
  dispatch<RaftAppendEntries, RaftAppendEntriesReply, RaftRequestVote, RaftRequestVoteReply, RaftInstallSnapshot,
           RaftInstallSnapshotReply, RaftLeaderCheck, RaftLeaderCheckReply, RaftRemoved>(
      *message.body, Overload{
                         [&](const RaftAppendEntries& append) { on_append(view, from, append, out); },
                         [&](const RaftAppendEntriesReply& reply) { on_append_reply(view, from, reply, out); },
                         [&](const RaftRequestVote& question) { on_request_vote(view, from, question, out); },
                         [&](const RaftRequestVoteReply& reply) { on_vote(view, from, reply, out); },
                         [&](const RaftInstallSnapshot& snapshot) { on_snapshot(view, from, snapshot, out); },
                         [&](const RaftInstallSnapshotReply& reply) { on_snapshot_reply(view, from, reply, out); },
                         [&](const RaftLeaderCheck& check) { on_leader_check(view, from, check, out); },
                         [&](const RaftLeaderCheckReply& reply) { on_leader_check_reply(view, from, reply, out); },
                         [&](const RaftRemoved& removed) { on_removed(view, removed, out); },
                     });
}

// Term, vote and log were on disk, and so was the state: what is lost is who leads and what was known of others.

void Raft::on_restart(const View& view, Outbox& out) {
  term_.step_down();
  term_.forget_leader();
  heard_leader_.reset();
  transfers_.clear();
  incoming_bytes_ = 0;
  start(view, out);
}

void Raft::start(const View& view, Outbox& out) {
  timing_.start(view);
  // An earlier incarnation may have acknowledged a lease that is still valid.
  if (options_.reads == RaftReads::lease) heard_leader_ = view.now;
  await_leader(view, out);
  on_periodic_sync(view, out);
}

void Raft::await_leader(const View& view, Outbox& out) {
  out.set_timer(kElection, timing_.after(view, options_.election_timeout, options_.election_spread));
}

/// No leader exists yet whose heartbeats could queue behind entries, and no lease.
void Raft::await_first_election(const View& view, Outbox& out) {
  const Duration timeout = *options_.first_election_timeout;
  heard_leader_.reset();
  out.set_timer(kElection, timing_.after(view, timeout, std::min(timeout, options_.election_spread)));
}

/// Somebody is in a later term, or leads this one.
void Raft::follow(const View& view, std::uint64_t term, Outbox& out) {
  const bool led = term_.leads();
  term_.step_down();
  if (term > term_.number()) {
    term_.advance(term);
    store_term(view, out);
    out.emit(ViewEntered{.view = term_.number()});
  }
  if (!led) return;
  transfers_.clear();
  out.cancel_timer(kHeartbeat);
  await_leader(view, out);
}

namespace {

constexpr std::string_view kWhyRaftHasNoStake = "its elections and commits need a majority of the servers";
constexpr std::string_view kWhyRaftHasNoLag = "a leader that waited for its executor would send no heartbeats";

constexpr SizeOption kRaftSizeOptions[] = {{RaftInstallSnapshot::kName, "state"}};

const bool registered =
    ProtocolCatalog::add<Raft>({.name = "raft",
                                .family = "consensus",
                                .summary = "Raft: tolerates crashes only (USENIX ATC 2014)",
                                .crash_faults_only = true,
                                .persists = true,
                                .traits = {.reads = "crypto",
                                           .replica = {.quorum = QuorumRule::majority,
                                                       .leader_timeout = "election_timeout",
                                                       .leader_timeout_spread = "election_spread",
                                                       .orders_reads = true,
                                                       .votes = VotePattern::to_leader,
                                                       .phases = 1,
                                                       .syncs = 1,
                                                       .why_no_stake = kWhyRaftHasNoStake,
                                                       .sync_option = "fsync",
                                                       .changes_members = true,
                                                       .why_no_lag = kWhyRaftHasNoLag},
                                           .idle_when_silent = true,
                                           .size_options = kRaftSizeOptions,
                                           .known_peers = true}}) &&
    declare_promises("raft", {.checks = "agreement, validity, integrity, total_order, certificates, belief, "
                                        "durability, configuration if members is given or changes is given"}) &&
    declare_timers("raft", Raft::timer_names());

}  // namespace
}  // namespace conclave
