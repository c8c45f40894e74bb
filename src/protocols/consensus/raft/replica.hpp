// A replica of Raft: its state, and the handlers that the chapters define. See raft.cpp for the map.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "core/catalog.hpp"
#include "core/derivation.hpp"
#include "core/member_plan.hpp"
#include "core/options/drift.hpp"
#include "core/quorum.hpp"
#include "core/timer_names.hpp"
#include "protocols/consensus/pacing.hpp"
#include "protocols/consensus/raft/detail/read_index.hpp"
#include "protocols/consensus/raft/detail/term.hpp"
#include "protocols/consensus/raft/follower.hpp"
#include "protocols/consensus/raft/log.hpp"
#include "protocols/consensus/raft/messages.hpp"
#include "protocols/consensus/raft/timing.hpp"
#include "protocols/consensus/transport_adaptation.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

enum class RaftReads : std::uint8_t { log, read_index, lease };
template <>
struct Choices<RaftReads> {
  static constexpr std::pair<RaftReads, std::string_view> kNames[] = {
      {RaftReads::log, "log"}, {RaftReads::read_index, "read_index"}, {RaftReads::lease, "lease"}};
};

enum class RaftFsync : std::uint8_t { always, periodic, never };
template <>
struct Choices<RaftFsync> {
  static constexpr std::pair<RaftFsync, std::string_view> kNames[] = {
      {RaftFsync::always, "always"}, {RaftFsync::periodic, "periodic"}, {RaftFsync::never, "never"}};
};

enum class RaftLeaderSync : std::uint8_t { parallel, before_send };
template <>
struct Choices<RaftLeaderSync> {
  static constexpr std::pair<RaftLeaderSync, std::string_view> kNames[] = {
      {RaftLeaderSync::parallel, "parallel"}, {RaftLeaderSync::before_send, "before_send"}};
};

class Raft final : public Protocol {
 public:
  struct Options {
    std::optional<std::uint32_t> f;
    Duration election_timeout = std::chrono::milliseconds(150);
    Duration election_spread = std::chrono::milliseconds(150);
    Duration heartbeat = std::chrono::milliseconds(50);
    std::uint32_t entries_per_append = 64;
    std::uint32_t entries_in_flight = 1024;
    bool pre_vote = false;
    bool check_quorum = false;
    std::optional<ByteCount> batch_bytes;
    RetransmitMode retransmit = RetransmitMode::paced;
    std::uint32_t history = 10'000;
    ByteCount state;
    std::optional<Duration> tick;
    std::optional<bool> sticky_leader;
    std::optional<RaftReads> reads;
    std::optional<Duration> lease;
    Drift max_drift{100'000};
    RaftFsync fsync = RaftFsync::always;
    Duration fsync_interval = std::chrono::seconds(1);
    std::optional<std::uint32_t> first_leader;
    RaftLeaderSync leader_sync = RaftLeaderSync::parallel;
    std::optional<Duration> first_election_timeout;
    std::optional<bool> catch_up;
    std::optional<std::uint32_t> appends_in_flight;
    std::optional<bool> adapt_batches{};
    static const ParamTable& params();

    /// Whether a replica that hears a leader ignores requests for votes.
    bool sticky(bool members_change = false) const {
      return sticky_leader.value_or(members_change || reads == RaftReads::lease || (tick && check_quorum));
    }
    /// The longest lease that is safe if the leader's clock is slower than a follower's by at most this share.
    Duration safe_lease(double drift) const;
  };

  Raft(const Options& options, const Deployment& deployment);
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation);
  void step(const View& view, const Input& input, Outbox& out) override;

  static std::vector<TimerName> timer_names() {
    return {{kElection.name, "election_timeout"},
            {kHeartbeat.name, "heartbeat"},
            {kPeriodicSync.name, "fsync_interval"},
            {kChangeDue.name, "member_change"}};
  }

 private:
  using Role = RaftTerm::Role;

  /// The last request of a client's session that was executed, and what it gave.
  struct Answered {
    std::uint64_t executed = 0;
    Digest result;
    std::optional<Digest> subject;  ///< of what was executed
  };

  /// A snapshot for one follower. Until that follower has caught up, the leader keeps the entries after it.
  struct Transfer {
    std::uint64_t index = 0;  ///< of the last entry that it includes
    std::uint64_t term = 0;
    ServiceStatePtr state;           ///< null once it is installed
    std::uint64_t acknowledged = 0;  ///< bytes
    Time repeat_at{};                ///< until then the latest chunk or its answer may be in flight
  };

  using ClientQueryPtr = std::shared_ptr<const ClientQuery>;

  /// Newcomers receive the entries that the leader had when the round began.
  struct CatchUpRound {
    Time began{};
    std::uint64_t last_index = 0;
  };

  static constexpr TimerKey kElection{.name = 0};
  static constexpr TimerKey kHeartbeat{.name = 1};
  static constexpr TimerKey kPeriodicSync{.name = 2};
  static constexpr TimerKey kChangeDue{.name = 3};
  static constexpr std::uint32_t kVoteSynced = 0;      ///< name of a WorkKey whose id is the term
  static constexpr std::uint32_t kEntrySynced = 1;     ///< name of a WorkKey whose id is the index
  static constexpr std::uint32_t kSnapshotSynced = 2;  ///< name of a WorkKey whose id is the snapshot's last index

  // raft.cpp
  void on_message(const View& view, const Message& message, Outbox& out);
  void on_timer(const View& view, TimerKey key, Outbox& out);
  void on_restart(const View& view, Outbox& out);
  void start(const View& view, Outbox& out);
  void await_first_election(const View& view, Outbox& out);
  void await_leader(const View& view, Outbox& out);
  void follow(const View& view, std::uint64_t term, Outbox& out);

  // elections.cpp
  void elect_first_leader(const View& view, Outbox& out);
  void on_election_timeout(const View& view, Outbox& out);
  void campaign(const View& view, Role as, Outbox& out);
  void store_vote(const View& view, Outbox& out) const;
  void announce_vote(const View& view, Outbox& out) const;
  void on_request_vote(const View& view, AgentId from, const RaftRequestVote& question, Outbox& out);
  bool hears_leader(const View& view) const;
  void on_vote(const View& view, AgentId from, const RaftRequestVoteReply& reply, Outbox& out);
  void count_vote(const View& view, AgentId voter, Outbox& out);
  void lead(const View& view, Outbox& out);
  void check_quorum(const View& view, Outbox& out);

  // replication.cpp
  void on_request(const View& view, const ClientRequestPtr& request, Outbox& out);
  void append(const View& view, const ClientRequestPtr& request, Outbox& out);
  void propose(const View& view, const RaftEntry& entry, Outbox& out);
  void accepted(const View& view, std::uint64_t index, Outbox& out) const;
  void await_heartbeat(const View& view, Outbox& out);
  void note_work(const View& view, const Input& input, std::uint64_t appended, std::uint64_t executed);
  bool is_heartbeat_overdue(const View& view) const;
  void note_append(const View& view);
  bool is_too_slow(const View& view) const;
  void on_heartbeat(const View& view, Outbox& out);
  void replicate(const View& view, bool heartbeat, Outbox& out);
  std::uint32_t entries_from(std::uint64_t next) const;
  std::uint32_t entries_for(const RaftFollower& follower, bool congested) const;
  Duration backlog_limit() const;
  std::uint32_t window_of(const RaftFollower& follower) const;
  RecordPtr append_from(std::uint64_t next, std::uint32_t count) const;
  bool relays(const View& view, std::uint64_t bytes);
  void forward(const View& view, const ClientRequestPtr& request, Outbox& out);
  void on_append_reply(const View& view, AgentId from, const RaftAppendEntriesReply& reply, Outbox& out);
  void on_append(const View& view, AgentId from, const RaftAppendEntries& append, Outbox& out);
  void hear_leader(const View& view, AgentId leader, std::uint64_t term, Outbox& out);
  void meet_leader(const View& view, AgentId leader, Outbox& out);
  std::uint64_t take_over(const View& view, const RaftAppendEntries& append, Outbox& out);
  void note_holder(const View& view, AgentId holder, std::uint64_t match, Outbox& out);
  void certify(const View& view, std::uint64_t index, Outbox& out) const;
  void execute_committed(const View& view, Outbox& out);
  void execute(const View& view, const RaftLog::Slot& slot, Outbox& out);
  void reply(const View& view, const ClientRequest& request, Outbox& out);
  std::uint64_t numbered_view(const View& view) const;

  // snapshots.cpp
  void compact(const View& view);
  void notice_lost_log(const View& view, std::uint32_t rank, const RaftAppendEntriesReply& reply);
  bool needs_snapshot(const RaftFollower& follower, const RaftAppendEntriesReply& reply) const;
  void send_snapshot(const View& view, AgentId to, Outbox& out);
  void send_chunk(const View& view, AgentId to, Transfer& transfer, Outbox& out);
  void on_snapshot_reply(const View& view, AgentId from, const RaftInstallSnapshotReply& reply, Outbox& out);
  void on_snapshot(const View& view, AgentId from, const RaftInstallSnapshot& snapshot, Outbox& out);
  ServiceStatePtr service_state() const;
  void install(std::uint64_t index, std::uint64_t term, const ServiceState& state, std::optional<RaftStage> stage,
               Outbox& out);

  // reads.cpp
  void on_read(const View& view, const ClientQueryPtr& query, Outbox& out);
  bool lease_holds(const View& view) const;
  bool knows_commit_index() const;
  void resume_reads(const View& view, Outbox& out);
  void begin_reads(const View& view, Outbox& out);
  void renew_leadership(const View& view, Outbox& out);
  void check_leadership(const View& view, Outbox& out);
  void on_leader_check(const View& view, AgentId from, const RaftLeaderCheck& check, Outbox& out);
  void on_leader_check_reply(const View& view, AgentId from, const RaftLeaderCheckReply& reply, Outbox& out);
  void note_check(const View& view, AgentId replica, std::uint64_t number, Outbox& out);
  void serve_confirmed(const View& view, Outbox& out);
  void serve(const View& view, const ClientQuery& query, std::string_view basis, Outbox& out) const;

  // storage.cpp
  void store_term(const View& view, Outbox& out) const;
  void store_entry(const View& view, std::uint64_t index, Outbox& out) const;
  void store_snapshot(const View& view, ByteCount application_state, Outbox& out) const;
  void await_snapshot_sync(const View& view, Outbox& out);
  void report_snapshot_write(const View& view, AgentId leader, Outbox& out) const;
  void compact_disk(const View& view, Outbox& out) const;
  void make_durable(const View& view, Outbox& out) const;
  bool await_sync(const View& view, WorkKey key, Outbox& out) const;
  void on_synced(const View& view, WorkKey key, Outbox& out);
  void on_periodic_sync(const View& view, Outbox& out) const;
  void recover(const View& view, Outbox& out);

  // reconfiguration.cpp
  bool is_quorum(const VoteSet& voters) const;
  RaftStage stage_at(std::uint64_t index) const;
  void configure(Outbox& out);
  std::optional<RaftStage> snapshot_stage(std::uint64_t index) const;
  PlanStage needed_stage() const;
  void send_to_members(const View& view, PlanStage first, PlanStage last, RecordPtr message, Outbox& out) const;
  PlanStage due_stage(const View& view) const;
  bool may_campaign(const View& view) const;
  bool reject_removed(const View& view, AgentId candidate, const RaftRequestVote& question, Outbox& out) const;
  void on_removed(const View& view, const RaftRemoved& removed, Outbox& out);
  bool replicates_to(std::uint32_t rank) const;
  void await_change(const View& view, Outbox& out) const;
  void advance_plan(const View& view, Outbox& out);
  bool is_newcomer(std::uint32_t rank) const;
  void begin_change(const View& view, Outbox& out);
  bool newcomers_caught_up(const View& view);
  void append_stage(const View& view, PlanStage stage, Outbox& out);
  void finish_change(const View& view, Outbox& out);

  const Options options_;
  const std::shared_ptr<const MemberPlan> plan_;  ///< null if the whole group votes
  const std::uint32_t n_;
  const std::uint32_t majority_;
  RetransmitPacing pacing_;
  TransportAdaptation adaptation_;
  const bool first_incarnation_;
  const AgentsEstimate costs_;  ///< The processing costs of a replica without faults.
  const std::uint64_t layers_;
  RaftTiming timing_;
  RelayBudget relay_budget_;

  // Kept over a restart, or rebuilt from the disk.
  RaftTerm term_;  ///< A restart keeps its number and its vote, but not the role or the leader.
  RaftLog log_;
  std::uint64_t commit_ = 0;    ///< no entry up to here can change any more
  std::uint64_t executed_ = 0;  ///< every entry up to here has been executed
  Digest state_;
  std::map<ClientSession, Answered> answered_;

  // In memory.
  std::optional<Time> heard_leader_;
  Time heartbeat_due_{};                               ///< a leader's
  std::uint64_t steps_since_heartbeat_ = 0;            ///< a leader's
  Duration work_since_due_{};                          ///< The leader's steps since `heartbeat_due_`, at `costs_`.
  Time appended_at_{};                                 ///< When the leader last sent an append.
  std::uint64_t silent_term_ = 0;                      ///< In this term it sent none for so long that all timed out.
  bool has_led_ = false;                               ///< clients may still take this replica for the leader
  VoteSet votes_;                                      ///< for this replica's candidacy
  std::vector<RaftFollower> followers_;                ///< by rank; a leader's
  std::map<std::uint64_t, VoteSet> holders_;           ///< who has which entry behind commit_; a leader's
  std::map<ClientSession, std::uint64_t> appended_;    ///< last request of each that this leader gave a place
  std::map<ClientSession, ClientRequestPtr> waiting_;  ///< last request of each, for a leader to come
  std::map<std::uint32_t, Transfer> transfers_;        ///< by rank; a leader's
  std::uint64_t incoming_index_ = 0;                   ///< of the snapshot that this follower is receiving
  std::uint64_t incoming_bytes_ = 0;
  std::optional<std::uint64_t> unsynced_snapshot_;  ///< last index of an installed snapshot that is being written

  RaftReadIndex reads_;

  // Reconfiguration.
  RaftStage configured_;                 ///< the latest in the log
  std::optional<PlanStage> removed_in_;  ///< a committed stage without this replica, as a peer has reported
  PlanStage served_stage_ = 0;  ///< whose members get entries: the joint one during all of a change; a leader's
  CatchUpRound round_;          ///< a leader's
};

}  // namespace conclave
