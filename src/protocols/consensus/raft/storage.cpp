// Persistence: section 3.8 of the thesis, and section 10.2.1 for the leader's writes.
//
// Term, vote and log are written when they change, and are durable before a message that depends on them leaves. A
// heartbeat changes none of them, so it needs no sync. The leader sends entries while it syncs them, and counts itself
// as a holder only afterwards. A commit therefore takes one round trip and one sync. With `leader_sync: before_send`
// it takes two syncs, and the leader's heartbeats wait for its disk too.
//
// The commit index is not stored. A replica recovers the state of its last snapshot, and executes the later entries
// again when a leader tells it that they are committed.
//
// A replica's own snapshots are incremental (section 5.3), so they do not delay the log. Only a snapshot from the
// leader writes the whole application state, which can take much longer than an election timeout.

#include <algorithm>
#include <utility>

#include "core/disk.hpp"
#include "protocols/consensus/raft/replica.hpp"
#include "protocols/consensus/raft/stored.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {

void Raft::store_term(const View& view, Outbox& out) const {
  if (view.disk) Disk(view, out).write(RaftStoredTerm{.term = term_.number(), .voted_for = term_.voted_for()});
}

void Raft::store_entry(const View& view, std::uint64_t index, Outbox& out) const {
  if (view.disk) Disk(view, out).write(RaftStoredEntry{.index = index, .entry = log_.at(index).entry});
}

/// Replaces the content of the disk by the state, the term and the entries that are not executed yet.
/// `application_state` is the part of the state that the disk does not have yet.
void Raft::store_snapshot(const View& view, ByteCount application_state, Outbox& out) const {
  if (!view.disk) return;

  std::vector<RecordPtr> records{
      share(RaftStoredSnapshot{.last_index = executed_,
                               .last_term = log_.term_at(executed_),
                               .state = service_state(),
                               .application_state = {static_cast<std::uint32_t>(application_state.bytes)},
                               .stage = snapshot_stage(executed_)}),
      share(RaftStoredTerm{.term = term_.number(), .voted_for = term_.voted_for()})};
  for (std::uint64_t index = executed_ + 1; index <= log_.last_index(); index++)
    records.push_back(share(RaftStoredEntry{.index = index, .entry = log_.at(index).entry}));
  Disk(view, out).compact(std::move(records));
}

/// Call it after the write or the recovery of a snapshot that may include the whole application state.
void Raft::await_snapshot_sync(const View& view, Outbox& out) {
  if (options_.state.bytes > 0 && await_sync(view, {.name = kSnapshotSynced, .id = executed_}, out))
    unsynced_snapshot_ = executed_;
}

/// Replies to heartbeats wait for the snapshot's sync. Without this message, which acknowledges no entry, the leader
/// would consider the follower down: it would discard the entries after the snapshot, or fail its CheckQuorum.
void Raft::report_snapshot_write(const View& view, AgentId leader, Outbox& out) const {
  if (!unsynced_snapshot_) return;
  RaftInstallSnapshotReply reply{
      .term = term_.number(), .last_index = *unsynced_snapshot_, .received = options_.state.bytes};
  Disk(view, out).send_unheld(Recipients::one(leader), share(std::move(reply)));
}

/// Takes a snapshot when that frees `history` records, and at least as many as it writes again.
void Raft::compact_disk(const View& view, Outbox& out) const {
  const std::uint64_t kept = 2 + log_.last_index() - executed_;
  if (Disk(view, out).records() >= kept + std::max<std::uint64_t>(options_.history, kept))
    store_snapshot(view, ByteCount{}, out);
}

/// Later messages wait until all writes are durable.
void Raft::make_durable(const View& view, Outbox& out) const {
  if (view.disk && options_.fsync == RaftFsync::always) Disk(view, out).barrier();
}

/// True if a sync has started, whose end on_synced() handles. Otherwise the caller continues at once.
bool Raft::await_sync(const View& view, WorkKey key, Outbox& out) const {
  return view.disk && options_.fsync == RaftFsync::always && Disk(view, out).sync(key);
}

/// Syncs finish in order, and a replica leads only after the sync of its own vote. So a sync of entries that ends at a
/// leader is one of its current term.
void Raft::on_synced(const View& view, WorkKey key, Outbox& out) {
  if (key.name == kVoteSynced && term_.role() == Role::candidate && key.id == term_.number())
    count_vote(view, view.self, out);
  if (key.name == kEntrySynced && term_.leads()) note_holder(view, view.self, key.id, out);
  if (key.name == kSnapshotSynced && unsynced_snapshot_ == key.id) unsynced_snapshot_.reset();
}

void Raft::on_periodic_sync(const View& view, Outbox& out) const {
  if (!view.disk || options_.fsync != RaftFsync::periodic) return;
  Disk(view, out).sync();
  out.set_timer(kPeriodicSync, options_.fsync_interval);
}

void Raft::recover(const View& view, Outbox& out) {
  const Disk disk(view, out);
  if (disk.restarts() == 0) return;

  for (const RecordPtr& record : disk.recovered()) {
    if (const auto* stored = record->as<RaftStoredEntry>()) {
      log_.truncate(stored->index);
      log_.append(stored->entry);
    } else if (const auto* term = record->as<RaftStoredTerm>()) {
      term_.restore(term->term, term->voted_for);
    } else if (const auto* snapshot = record->as<RaftStoredSnapshot>(); snapshot && snapshot->last_index > 0) {
      install(snapshot->last_index, snapshot->last_term, *snapshot->state, snapshot->stage, out);
      commit_ = executed_;
      await_snapshot_sync(view, out);
    }
  }

  configure(out);
  out.emit(LogRecovered{.sequence = log_.last_index()});
  // After a process kill the last records can be in the page cache only, and a vote among them was never announced.
  make_durable(view, out);
  if (term_.voted_for() != kNobody) announce_vote(view, out);
}

}  // namespace conclave
