// Fetches the blocks that a validator of Mysticeti lacks. A block with a missing parent is suspended.
//
//   after `fetch_delay`      its sender is asked for the missing parents; if the block is several rounds ahead, for
//                            the gaps between the accepted and the suspended blocks
//   after each `resend`      all peers get a status, and one peer is asked for the gaps and all newer blocks
//   without a new own block
//
// No block is asked for twice at once. A query stays open until it is answered or overdue, and an open query for gaps
// holds all others back. Under TCP, a block is not fetched while its author's connection is working towards it.
//
// Only an equivocator is asked for the parents of the blocks that it has sent, unless a stalled validator needs them
// for another block. The same holds for a late peer (late_peers.hpp), and a query to it holds no other back, so the
// peers that have built on a missing block are asked for it at once.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "protocols/consensus/mysticeti/dag.hpp"
#include "protocols/consensus/mysticeti/late_peers.hpp"
#include "protocols/consensus/mysticeti/messages.hpp"
#include "protocols/consensus/mysticeti/options.hpp"
#include "protocols/consensus/pacing.hpp"

namespace conclave {

class MysticetiFetcher {
 public:
  /// The validator passes the expiry of these timers to on_fetch_timer() and on_retry_timer().
  struct Timers {
    TimerKey fetch;
    TimerKey retry;
  };
  /// `pacing` is borrowed.
  MysticetiFetcher(const MysticetiOptions& options, const RetransmitPacing& pacing, std::uint32_t n, Timers timers);

  /// The highest round in which a valid block of the author has arrived.
  std::uint64_t received(std::uint32_t author) const { return received_[author]; }
  /// Appends the suspended blocks of one round and author.
  void add_versions(std::uint64_t round, std::uint32_t author, std::vector<MysticetiBlockPtr>& blocks) const;
  /// True if a suspended block is known to need this one.
  bool awaits(const MysticetiRef& ref) const { return requested_.contains(ref) || children_.contains(ref); }

  /// Call it for each block that comes from its author, outside an answer.
  void on_direct_block(const View& view, const MysticetiBlock& block);
  /// Takes a valid block above the collected rounds that is not in the DAG. `source` is the rank of its sender.
  void offer(const MysticetiDag& dag, const MysticetiBlockPtr& block, std::uint32_t source, bool fetched, Outbox& out);
  /// True if the block is suspended. A peer that has sent it in an answer is then asked for its parents.
  bool offer_again(const MysticetiRef& ref, std::uint32_t source, bool fetched);
  /// A block that the DAG can accept, or nullptr. The caller must add it before the next call.
  MysticetiBlockPtr take_ready(const MysticetiDag& dag);
  /// Call it when the DAG has collected rounds.
  void collect(const MysticetiDag& dag);

  /// Call it after the blocks of an answer. The answer is `useful` if the DAG has grown.
  void on_answer(const View& view, const MysticetiDag& dag, std::uint32_t source, const MysticetiBlocks& answer,
                 bool useful, Outbox& out);
  /// Asks the peer that has sent a snapshot for the later blocks, which the others may have discarded.
  void on_snapshot(const View& view, const MysticetiDag& dag, std::uint32_t source, Outbox& out);
  /// A snapshot has executed this slot of this round. Until that round is collected, queries accept headers.
  void on_installed(std::uint64_t slot, std::uint64_t round) { installed_ = {slot, round}; }
  /// No blocks are requested while a snapshot arrives that will replace them.
  void set_paused(bool paused) { paused_ = paused; }
  /// The author has signed two blocks of one round. Its blocks may name parents that do not exist, so those that only
  /// it has sent no longer decide what is fetched from other peers.
  void on_equivocation(std::uint32_t author) { equivocators_.insert(author); }
  /// A peer has stalled, perhaps for lack of this validator's next block.
  void on_stalled_peer();
  void on_fetch_timer(const View& view, const MysticetiDag& dag, Outbox& out);
  /// `made` is the round of the validator's latest block.
  void on_retry_timer(const View& view, const MysticetiDag& dag, std::uint64_t made, Outbox& out);
  /// Starts the retry period again.
  void on_progress();
  /// Runs the retry timer while the validator is `busy` or may lack blocks. Call it at the end of each step.
  void keep_retrying(bool busy, Outbox& out);
  /// A restart has lost the timers, and the other validators may have advanced meanwhile.
  void restart();

 private:
  struct Suspended {
    MysticetiBlockPtr block;
    /// The index of the parent that the block waits for.
    std::size_t missing;
    std::uint32_t source;
  };
  struct Query {
    std::uint32_t peer;
    Time sent_at;
    Time overdue_at;
    /// A query from the future is not open, because a clock can be set back.
    bool open(Time now) const { return now >= sent_at && now < overdue_at; }
    bool answered_by(std::uint32_t source, const MysticetiBlocks& answer) const;
  };
  /// The highest block that an author has sent directly.
  struct DirectBlock {
    std::uint64_t round = 0;
    Time arrived{};
  };
  struct Installed {
    std::uint64_t slot = 0;
    std::uint64_t round = 0;
  };
  using SuspendedBlocks = std::map<MysticetiRef, Suspended>;
  /// The suspended blocks that wait for one parent, in the order in which they have begun to.
  using Children = std::vector<SuspendedBlocks::iterator>;

  /// Returns nullptr unless the block is suspended.
  const Suspended* find_suspended(const MysticetiRef& ref) const;
  /// Returns the first suspended block by round and author that the predicate accepts, or nullptr.
  template <class Accepts>
  const Suspended* lowest_suspended(const Accepts& accepts) const;
  void wait_or_release(const MysticetiDag& dag, SuspendedBlocks::iterator entry);
  void evict_oldest(std::uint32_t author);
  bool distrusts(std::uint32_t peer) const { return equivocators_.contains(peer) || late_peers_.contains(peer); }
  bool doubtful(const Suspended& child) const { return distrusts(child.source); }
  /// True if a block that is not doubtful waits for this one, directly or through others.
  bool has_trusted_descendant(const MysticetiRef& ref) const;
  void make_due(const MysticetiRef& ref);
  bool streaming(const View& view, std::uint32_t author) const;
  bool under_way(const View& view, const MysticetiRef& ref) const;
  bool requested(const View& view, const MysticetiRef& ref) const;
  Query new_query(const View& view, std::uint32_t peer) const;
  bool has_other_builder(const MysticetiDag& dag, std::uint32_t peer) const;
  bool abandon_late_queries(const View& view, const MysticetiDag& dag);
  std::uint32_t next_peer(const View& view);
  std::uint32_t next_peer_ahead(const View& view, const MysticetiDag& dag, std::uint32_t otherwise);
  void send(const View& view, const MysticetiDag& dag, std::uint32_t peer, MysticetiFetch fetch, Outbox& out) const;
  void fetch_newer(const View& view, const MysticetiDag& dag, std::uint32_t source, Outbox& out);
  void fetch_due(const View& view, const MysticetiDag& dag, Outbox& out);
  void request_parents(const View& view, const MysticetiDag& dag, const Suspended& child, MysticetiFetch& fetch);
  void add_ranges(const View& view, const MysticetiDag& dag, MysticetiFetch& fetch) const;

  const RetransmitPacing& pacing_;
  Timers timers_;
  Duration fetch_delay_;
  std::uint32_t n_;
  /// The maximum number of suspended blocks of one author. Only awaited blocks can exceed it.
  std::uint64_t suspended_max_;
  PeerRotation rotation_;

  /// The suspended blocks of each author. Under loss most blocks wait, so a single map would be slow to search.
  std::vector<SuspendedBlocks> suspended_;
  std::size_t suspended_count_ = 0;
  /// The suspended blocks, by the parent that each waits for. No list is empty.
  std::map<MysticetiRef, Children> children_;
  std::vector<MysticetiBlockPtr> ready_;
  /// The block that take_ready() has returned last. Its children have not been released yet.
  MysticetiBlockPtr taken_;
  std::vector<std::uint64_t> received_;
  /// The highest block that each author has sent directly.
  std::vector<DirectBlock> streams_;

  // The stages of a suspended block. They may also list blocks that are no longer suspended.
  /// The blocks that were suspended while the fetch timer was running.
  std::vector<MysticetiRef> young_;
  /// The blocks that become due when the fetch timer fires.
  std::vector<MysticetiRef> delayed_;
  /// The blocks whose parents are to be requested, once the DAG has come near them.
  std::set<MysticetiRef> due_;
  /// The blocks whose parents have been requested. They become due again at the next retry.
  std::set<MysticetiRef> served_;
  /// The highest block that has become due since the last query for gaps. Without this limit, each answer with blocks
  /// that are far ahead would cause another query.
  std::optional<MysticetiRef> newly_due_;

  std::map<MysticetiRef, Query> requested_;
  /// The latest query for gaps, until it is answered or replaced.
  std::optional<Query> gaps_query_;
  /// The time after which a query is overdue. It follows the time that answers take.
  Duration patience_;
  std::uint64_t peers_asked_ = 0;
  /// The peer that has sent a snapshot, until it has sent all blocks that follow the snapshot.
  std::optional<std::uint32_t> snapshot_source_;
  std::set<std::uint32_t> equivocators_;
  MysticetiLatePeers late_peers_;
  Installed installed_;
  bool paused_ = false;

  bool fetch_timer_set_ = false;
  bool retry_timer_set_ = false;
  bool progressed_ = false;
  /// The retries since the last progress.
  std::uint64_t attempts_ = 0;
  /// The retries that a validator which is not busy has left for its suspended blocks.
  std::uint32_t retries_for_suspended_ = 0;
  std::uint32_t retries_after_restart_ = 0;
};

}  // namespace conclave
