// A replica of Raft: its state, and the handlers that the chapters define. See raft.cpp for the map.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/catalog.hpp"
#include "core/derivation.hpp"
#include "core/quorum.hpp"
#include "protocols/consensus/pacing.hpp"
#include "protocols/consensus/raft/follower.hpp"
#include "protocols/consensus/raft/log.hpp"
#include "protocols/consensus/raft/messages.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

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
    static const ParamTable& params();
  };

  Raft(const Options& options, const Deployment& deployment);
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation);
  void step(const View& view, const Input& input, Outbox& out) override;

 private:
  enum class Role { follower, pre_candidate, candidate, leader };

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

  static constexpr TimerKey kElection{.name = 0};
  static constexpr TimerKey kHeartbeat{.name = 1};

  // raft.cpp
  void on_message(const View& view, const Message& message, Outbox& out);
  void on_restart(const View& view, Outbox& out);
  void await_leader(const View& view, Outbox& out);
  void follow(const View& view, std::uint64_t term, Outbox& out);

  // elections.cpp
  void on_election_timeout(const View& view, Outbox& out);
  void campaign(const View& view, Role as, Outbox& out);
  void vote_for(AgentId candidate, Outbox& out);
  void on_request_vote(const View& view, AgentId from, const RaftRequestVote& question, Outbox& out);
  bool hears_leader(const View& view) const;
  void on_vote(const View& view, AgentId from, const RaftRequestVoteReply& reply, Outbox& out);
  void count_vote(const View& view, AgentId voter, Outbox& out);
  void lead(const View& view, Outbox& out);
  void check_quorum(const View& view, Outbox& out);

  // replication.cpp
  void on_request(const View& view, const ClientRequestPtr& request, Outbox& out);
  void append(const View& view, const ClientRequestPtr& request, Outbox& out);
  void accepted(std::uint64_t index, Outbox& out) const;
  void on_heartbeat(const View& view, Outbox& out);
  void replicate(const View& view, bool heartbeat, Outbox& out);
  std::uint32_t entries_from(std::uint64_t next) const;
  std::uint32_t entries_for(const RaftFollower& follower, bool congested) const;
  Duration backlog_limit() const;
  RecordPtr append_from(std::uint64_t next, std::uint32_t count) const;
  void forward(const View& view, const ClientRequestPtr& request, Outbox& out) const;
  void on_append_reply(const View& view, AgentId from, const RaftAppendEntriesReply& reply, Outbox& out);
  void on_append(const View& view, AgentId from, const RaftAppendEntries& append, Outbox& out);
  void hear_leader(const View& view, AgentId leader, std::uint64_t term, Outbox& out);
  void meet_leader(const View& view, AgentId leader, Outbox& out);
  std::uint64_t take_over(const RaftAppendEntries& append, Outbox& out);
  void note_holder(const View& view, AgentId holder, std::uint64_t match, Outbox& out);
  void certify(const View& view, std::uint64_t index, Outbox& out) const;
  void execute_committed(const View& view, Outbox& out);
  void execute(const View& view, const RaftLog::Slot& slot, Outbox& out);
  void reply(const View& view, const ClientRequest& request, Outbox& out);

  // snapshots.cpp
  void compact(const View& view);
  void notice_lost_log(const View& view, std::uint32_t rank, const RaftAppendEntriesReply& reply);
  bool needs_snapshot(const RaftFollower& follower, const RaftAppendEntriesReply& reply) const;
  void send_snapshot(const View& view, AgentId to, Outbox& out);
  void send_chunk(const View& view, AgentId to, Transfer& transfer, Outbox& out);
  void on_snapshot_reply(const View& view, AgentId from, const RaftInstallSnapshotReply& reply, Outbox& out);
  void on_snapshot(const View& view, AgentId from, const RaftInstallSnapshot& snapshot, Outbox& out);
  void install(const RaftInstallSnapshot& snapshot, Outbox& out);

  const Options options_;
  const std::uint32_t n_;
  const std::uint32_t majority_;
  const RetransmitPacing pacing_;

  // On disk.
  std::uint64_t term_ = 0;
  AgentId voted_for_ = kNobody;  ///< in this term
  RaftLog log_;
  std::uint64_t commit_ = 0;    ///< no entry up to here can change any more
  std::uint64_t executed_ = 0;  ///< every entry up to here has been executed
  Digest state_;
  std::map<ClientSession, Answered> answered_;

  // In memory.
  Role role_ = Role::follower;
  AgentId leader_ = kNobody;  ///< of this term, as far as known
  std::optional<Time> heard_leader_;
  bool has_led_ = false;                               ///< clients may still take this replica for the leader
  VoteSet votes_;                                      ///< for this replica's candidacy
  std::vector<RaftFollower> followers_;                ///< by rank; a leader's
  std::map<std::uint64_t, VoteSet> holders_;           ///< who has which entry behind commit_; a leader's
  std::map<ClientSession, std::uint64_t> appended_;    ///< last request of each that this leader gave a place
  std::map<ClientSession, ClientRequestPtr> waiting_;  ///< last request of each, for a leader to come
  std::map<std::uint32_t, Transfer> transfers_;        ///< by rank; a leader's
  std::uint64_t incoming_index_ = 0;                   ///< of the snapshot that this follower is receiving
  std::uint64_t incoming_bytes_ = 0;
};

}  // namespace conclave
