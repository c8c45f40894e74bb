// A validator of Mysticeti: its state and its handlers. mysticeti.cpp explains the protocol and lists the files.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "core/derivation.hpp"
#include "core/protocol.hpp"
#include "protocols/consensus/accusations.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/mysticeti/block_server.hpp"
#include "protocols/consensus/mysticeti/committer.hpp"
#include "protocols/consensus/mysticeti/fetcher.hpp"
#include "protocols/consensus/mysticeti/transactions.hpp"
#include "protocols/consensus/reconnection_watch.hpp"
#include "protocols/consensus/service.hpp"
#include "protocols/consensus/state_transfer.hpp"
#include "protocols/consensus/transport_adaptation.hpp"

namespace conclave {

class Mysticeti final : public Protocol, public ReconnectionListener {
 public:
  using Options = MysticetiOptions;
  enum Timer : std::uint32_t { kLeader, kRoundDelay, kFetch, kRetry, kTransfer, kReconnection };

  Mysticeti(const Options& options, const Deployment& deployment);
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation);
  void step(const View& view, const Input& input, Outbox& out) override;
  void on_reconnected(const View&, Outbox& out) override { reconnection_.on_reconnected(height(), out); }

 private:
  enum class LeaderWait : std::uint8_t { not_begun, running, expired };
  struct MadeBlock {
    std::uint64_t round;
    Time at;
  };

  // mysticeti.cpp
  void hear(const View& view, const Message& message, Outbox& out);
  void on_transaction(const View& view, const Request& request, Outbox& out);
  void on_timer(const View& view, Timer timer, Outbox& out);
  void on_restart(const View& view, Outbox& out);
  void on_status(const View& view, AgentId from, const MysticetiStatus& status, Outbox& out);
  void on_fetch(const View& view, AgentId from, const MysticetiFetch& fetch, std::uint64_t executed, Outbox& out);
  void on_blocks(const View& view, AgentId from, std::span<const MysticetiHeader> headers,
                 const MysticetiBlocks& answer, Outbox& out);
  void on_block(const View& view, const MysticetiBlockPtr& block, AgentId from, bool fetched, Outbox& out);
  bool valid(const View& view, const MysticetiBlockPtr& block, Outbox& out);
  void admit(const View& view, const MysticetiBlockPtr& block, AgentId from, bool fetched, Outbox& out);
  void accept(const View& view, const MysticetiBlockPtr& block);
  void accept_and_decide(const View& view, Outbox& out);
  void output(const View& view, const MysticetiCommitter::Decision& decision, Outbox& out);
  void collect_garbage(const View& view);
  void install(const View& view, const StateSnapshot& snapshot, Outbox& out);
  /// The number of slots that have been output.
  std::uint64_t height() const { return committer_.next_slot() - 1; }

  // rounds.cpp
  bool busy() const;
  std::uint64_t next_round() const;
  bool far_behind(std::uint64_t round) const;
  std::optional<std::uint64_t> awaited_slot(std::uint64_t round) const;
  bool timely(const View& view, std::uint64_t round);
  bool try_new_block(const View& view, Outbox& out);
  void make_block(const View& view, std::uint64_t round, Outbox& out);
  void publish(const View& view, Outbox& out);
  void report_votes(const View& view, const MysticetiBlock& block, Outbox& out) const;
  void on_leader_timeout(Outbox& out);

  // persistence.cpp
  void store_own_block(const View& view, const MysticetiBundle* bundle, Outbox& out);
  void compact_log(const View& view, bool transferred, Outbox& out);
  void await_sync(const View& view, Outbox& out);
  void on_synced(const View& view, const WorkFinished& sync, Outbox& out);
  void recover(const View& view, Outbox& out);

  const Options options_;
  const AgentRange validators_;
  /// The rank of this validator.
  const std::uint32_t self_;
  const MysticetiSchedule schedule_;
  const std::shared_ptr<const DataContext> context_;
  RetransmitPacing pacing_;
  TransportAdaptation adaptation_;
  ReconnectionWatch reconnection_{TimerKey{.name = kReconnection}};

  MysticetiDag dag_;
  MysticetiCommitter committer_;
  MysticetiFetcher fetcher_;
  MysticetiBlockServer server_;
  MysticetiTransactions transactions_;
  Service service_;
  StateTransfer transfer_;
  Accusations accusations_;

  /// This validator's latest block.
  MysticetiBlockPtr own_;
  std::uint64_t own_round_ = 0;
  Time own_sent_at_{};
  /// The blocks that this validator has made during the last `timeout`.
  std::deque<MadeBlock> recent_;
  /// The round of this validator's last block before those in `recent_`.
  std::uint64_t overdue_round_ = 0;
  /// The requests that recent blocks carry, and that therefore need no further block.
  std::set<RequestName> in_blocks_;
  /// True if this validator's blocks are collected before they can be ordered.
  bool lagging_ = false;
  /// True if this validator's latest block could not hold all its transactions.
  bool backlogged_ = false;
  LeaderWait wait_ = LeaderWait::not_begun;
  /// True until `round_delay` has passed since this validator's latest block.
  bool delaying_ = false;
  /// The validators that are not waited for. Only a new and timely block shows that one is back.
  AbsentLeaders absent_;

  // With a disk.
  /// True while this validator's latest block is not durable, and therefore not in the DAG.
  bool unsynced_ = false;
  /// The blocks that have been accepted since this validator's latest block was written.
  std::vector<MysticetiBlockPtr> unstored_;
  std::uint64_t compacted_round_ = 0;
};

}  // namespace conclave
