// State transfer for replicas that have missed more decisions than their peers keep, or can replay in time.
//
//   lagging replica                             peers
//       |<-- history_discarded --------------------|  in answer to a request for old decisions
//       |--- state_query, to all ----------------->|
//       |<-- state_offer: heights and digests -----|  of their latest snapshots
//       |--- state_fetch, to one ----------------->|  once f + 1 have offered the same snapshot
//       |<-- state_chunk --------------------------|  only for a large state: one chunk at a time,
//       |--- state_chunk_fetch ------------------->|  so that votes wait for one chunk at most
//       |<-- state_content ------------------------|  installed if it has the offered digest
//
// Every replica takes a snapshot at the same heights, twice per `history`, so the decisions after its latest snapshot
// are always available. Snapshots cause no messages until a replica needs one. A peer that sends chunks keeps
// the decisions after that snapshot beyond `history`, because a long transfer would otherwise be outdated at its end.
//
// Large decisions cause further snapshots, because new decisions could arrive as fast as a replica fetches the old
// ones. All replicas count the same bytes, so these snapshots agree too. A replica that lacks far more bytes than the
// state has is referred to one. It still gets the decisions that it has asked for, so it does not depend on that
// snapshot.
//
// Safety: one of f + 1 replicas is honest, and the digest covers the whole snapshot.
// If members change, the replicas that offer it must have more than a third of some planned configuration.
// Liveness: f + 1 honest replicas have voted for the latest decision, so they lack at most that one, which its holders
// keep. A peer that does not send the snapshot is replaced after a timeout.
// Traffic: a replica sends at most one query per period and fetches from one peer at a time, whatever Byzantine peers
// tell it.
//
// A transfer gets about the capacity that the load leaves, and the replica's own workload waits meanwhile. If the
// sender fails, the receiver can need a second snapshot.
//
// PBFT accepts a snapshot whose digest a quorum has signed in a checkpoint, and Raft one that comes from its leader.
#pragma once

#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "core/containers/memo.hpp"
#include "core/optional_part.hpp"
#include "core/quorum.hpp"
#include "core/stake.hpp"
#include "protocols/consensus/pacing.hpp"
#include "protocols/consensus/service.hpp"

namespace conclave {

class MemberPlan;

inline constexpr std::string_view kStateSizeMeaning = "size of the application state that a state transfer carries";

struct SnapshotName {
  std::uint64_t height = 0;
  Digest digest;
  auto operator<=>(const SnapshotName&) const = default;
  static void fields(auto& self, auto& field) {
    field("height", self.height);
    field("digest", self.digest);
  }
};

/// The state after a height. It must be the same at all honest replicas.
struct StateSnapshot : RecordOf<StateSnapshot> {
  static constexpr std::string_view kName = "state_snapshot";
  std::uint64_t height = 0;
  /// The view of the block at `height` if all replicas agree on it, and otherwise 0.
  std::uint64_t view = 0;
  /// The digest that was decided at `height`.
  Digest decision;
  ServiceStatePtr state;
  /// Caches the digest of the fields, and is not encoded.
  Memo<Digest> digest_memo{};
  /// The heights that have decided changes of members, if any has.
  std::optional<std::vector<std::uint64_t>> changes{};
  static void fields(auto& self, auto& field) {
    field("height", self.height);
    field("view", self.view);
    field("decision", self.decision);
    field("state", self.state);
    optional_part(field, "changes", self.changes);
  }
  SnapshotName name() const {
    return {height, digest_memo.get([this] { return Digest::of(encode().bytes); })};
  }
};
using StateSnapshotPtr = std::shared_ptr<const StateSnapshot>;

/// The sender no longer has the decisions that the receiver asked for. It has a snapshot at this height.
struct HistoryDiscarded : RecordOf<HistoryDiscarded> {
  static constexpr std::string_view kName = "history_discarded";
  std::uint64_t height = 0;
  static void fields(auto& self, auto& field) { field("height", self.height); }
};

/// Asks for the names of snapshots above a height.
struct StateQuery : RecordOf<StateQuery> {
  static constexpr std::string_view kName = "state_query";
  std::uint64_t above = 0;
  static void fields(auto& self, auto& field) { field("above", self.above); }
};

struct StateOffer : RecordOf<StateOffer> {
  static constexpr std::string_view kName = "state_offer";
  std::vector<SnapshotName> snapshots;
  static void fields(auto& self, auto& field) { field("snapshots", self.snapshots); }
};

struct StateFetch : RecordOf<StateFetch> {
  static constexpr std::string_view kName = "state_fetch";
  std::uint64_t height = 0;
  static void fields(auto& self, auto& field) { field("height", self.height); }
};

/// Asks for the bytes of a snapshot from `offset` on. The first chunk is the answer to StateFetch.
struct StateChunkFetch : RecordOf<StateChunkFetch> {
  static constexpr std::string_view kName = "state_chunk_fetch";
  std::uint64_t height = 0;
  std::uint64_t offset = 0;
  static void fields(auto& self, auto& field) {
    field("height", self.height);
    field("offset", self.offset);
  }
};

/// Any chunk of a snapshot but the last.
struct StateChunk : RecordOf<StateChunk> {
  static constexpr std::string_view kName = "state_chunk";
  std::uint64_t height = 0;
  std::uint64_t offset = 0;
  Filler content;
  static void fields(auto& self, auto& field) {
    field("height", self.height);
    field("offset", self.offset);
    field("content", self.content);
  }
};

/// The last chunk, or the only one.
struct StateContent : RecordOf<StateContent> {
  static constexpr std::string_view kName = "state_content";
  StateSnapshotPtr snapshot;
  Filler content;
  static void fields(auto& self, auto& field) {
    field("snapshot", self.snapshot);
    field("content", self.content);
  }
};

/// True if decisions of this size take so much longer than the state that a lagging replica should get the state.
bool snapshot_is_faster(std::uint64_t decision_bytes, ByteCount state, const RetransmitPacing& pacing);

class StateTransfer {
 public:
  struct Settings {
    /// The number of Byzantine replicas to tolerate. It is not used if the group has stake.
    std::uint32_t f;
    /// The number of decisions that the protocol keeps.
    std::uint32_t history;
    ByteCount state;
    /// The timer whose expiry the protocol passes to on_timer().
    TimerKey timer;
  };
  StateTransfer(const Settings& settings, const RetransmitPacing& pacing, const Deployment& deployment);

  /// Call it after each height has been executed. `changes` is as in StateSnapshot.
  void executed(std::uint64_t height, std::uint64_t view_number, const Digest& decision, const Service& service,
                const std::vector<std::uint64_t>& changes = {});
  /// The number of decisions up to `height` that the protocol must keep: `history`, or more during a transfer.
  std::uint64_t decisions_to_keep(Time now, std::uint64_t height);
  /// Tells a peer that the decisions that it asked for have been discarded.
  void refer(AgentId peer, Outbox& out) const;
  /// Refers a peer that has executed `height` to a snapshot, if that would be faster than the decisions.
  void refer_if_faster(AgentId peer, std::uint64_t height, Outbox& out) const;
  /// Handles a peer's message of state transfer and ignores others. `height` is the last one that this replica has
  /// executed. Returns a verified snapshot above it, which the caller must install, or nullptr.
  StateSnapshotPtr hear(const View& view, const Message& message, std::uint64_t height, Outbox& out);
  void on_timer(const View& view, std::uint64_t height, Outbox& out);
  /// Ends the transfer, because a restart has lost its timer.
  void restart() { search_.reset(); }
  /// True from the choice of a snapshot until its transfer ends or is given up.
  bool receiving() const { return search_ && search_->chosen; }

  // The following functions serve a protocol that takes and proves its own checkpoints.

  /// True if the state is too large for one message.
  bool has_chunks() const { return chunk_bytes_ < settings_.state.bytes; }
  /// Offers this snapshot to peers from now on.
  void keep(StateSnapshotPtr snapshot);
  /// Looks for the snapshot at `wanted`, and prefers other sources to `busy`. hear() returns it without keeping it.
  /// Returns false if an earlier transfer continues instead.
  bool seek(const View& view, std::uint64_t height, std::uint64_t wanted, AgentId busy, Outbox& out);

  /// The height of the latest snapshot for the disk; 0 if there is none.
  std::uint64_t snapshot_height() const { return stored_ ? stored_->height : 0; }
  /// Returns the latest snapshot as a StateContent for the disk. A replica's own snapshots are incremental, so only a
  /// `transferred` one has the bytes of `state`. Requires a snapshot.
  RecordPtr stored_snapshot(bool transferred) const;
  /// Keeps a snapshot that was transferred or read from disk. The caller must install it.
  void restore(const StateSnapshotPtr& snapshot, Outbox& out);

 private:
  /// A transfer to this replica.
  struct Search {
    /// The height that this replica had executed when it sent the query.
    std::uint64_t height = 0;
    std::uint32_t queries = 0;
    VoteSet answered{};
    std::map<SnapshotName, std::vector<AgentId>> offers{};
    std::map<SnapshotName, WeightedVotes> offered_by{};
    std::optional<SnapshotName> chosen{};
    /// The peer that is being asked, which is one of those that have offered the chosen snapshot.
    AgentId source = kNobody;
    /// The position of the next source among the peers that have offered the chosen snapshot.
    std::size_t next_source = 0;
    /// The number of peers that have been asked since the last chunk, including its sender.
    std::size_t fetches = 0;
    /// The retries that are left before the source is replaced.
    std::uint32_t retries = 0;
    /// The bytes of the snapshot that have arrived.
    std::uint64_t received = 0;
  };

  /// The bytes of the decisions between two successive snapshots.
  struct Interval {
    /// The height of the earlier snapshot.
    std::uint64_t after = 0;
    std::uint64_t bytes = 0;
  };

  void query(const View& view, std::uint64_t height, std::uint32_t queries, Outbox& out);
  void on_query(AgentId from, const StateQuery& query, Outbox& out);
  void on_offer(const View& view, AgentId from, const StateOffer& offer, std::uint64_t height, Outbox& out);
  bool includes_honest(const WeightedVotes& peers) const;
  bool fetch_next(Outbox& out);
  void fetch(Outbox& out);
  void on_fetch(const View& view, AgentId from, std::uint64_t height, std::uint64_t offset, Outbox& out);
  void on_chunk(AgentId from, const StateChunk& chunk, std::uint64_t height, Outbox& out);
  StateSnapshotPtr on_content(AgentId from, const StateSnapshotPtr& snapshot, std::uint64_t height, Outbox& out);

  Settings settings_;
  Stake stake_;
  /// The plan of members, or null if the members are fixed.
  std::shared_ptr<const MemberPlan> plan_;
  RetransmitPacing pacing_;
  std::uint64_t chunk_bytes_ = 0;
  /// The time to wait for one chunk.
  Duration fetch_timeout_;
  /// How long the decisions after a snapshot are kept once a chunk of it has been sent.
  Duration retention_{};
  /// The time until which the decisions after a snapshot are kept, by the height of that snapshot.
  std::map<std::uint64_t, Time> retained_until_;
  /// The latest snapshots, the lowest first.
  std::vector<StateSnapshotPtr> snapshots_;
  /// The snapshots that this replica had when it last made each peer an offer. That peer can still fetch them.
  std::map<AgentId, std::vector<StateSnapshotPtr>> offered_;
  RecentAnswers answers_;
  std::optional<Search> search_;
  /// The height that seek() has last asked for.
  std::optional<std::uint64_t> wanted_;
  AgentId busy_ = kNobody;
  /// The latest snapshot for the disk. The further snapshots that large decisions cause are not stored.
  StateSnapshotPtr stored_;
  /// The latest intervals whose decisions together are faster to replay than the state is to send.
  std::deque<Interval> intervals_;
  std::uint64_t intervals_bytes_ = 0;
  Interval open_interval_;
  /// The part of Service::executed_bytes() that has been added to an interval.
  std::uint64_t counted_bytes_ = 0;
  /// For a peer below this height, a snapshot is faster than the decisions.
  std::uint64_t replayed_from_ = 0;
};

}  // namespace conclave
