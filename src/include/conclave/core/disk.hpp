// The disk of an agent, as protocols see it: an ordered log of records, of which a prefix is durable.
//
// The simple way is to write, set a barrier and send. The message leaves when the write is durable:
//
//   Disk disk(view, out);
//   disk.write(StoredVote{...});
//   disk.barrier();
//   out.send(candidate, share(Vote{...}));
//
// The asynchronous way lets messages travel during the sync, which ends in a WorkFinished input:
//
//   disk.write(StoredEntry{...});
//   disk.sync({.name = kStored, .id = last_index});
//   out.broadcast(view.peers, share(Append{...}));
//
// After a process kill or a power failure a new instance gets Start, and rebuilds its state from recovered(). Declare
// `.persists = true` in the catalog entry of a protocol that does so. One component per stack may use the disk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/protocol.hpp"

namespace conclave {

/// The state of an agent's disk at the beginning of a step.
class DiskView {
 public:
  /// The records that earlier incarnations left, oldest first. Valid during Start, and empty in later steps.
  virtual std::span<const RecordPtr> recovered() const = 0;
  /// The number of restarts from this disk so far. It can be positive although no record survived.
  virtual std::uint64_t restarts() const = 0;
  /// The number of records in the log, from the latest compaction on.
  virtual std::size_t records() const = 0;

 protected:
  DiskView() = default;
  ~DiskView() = default;
  DiskView(const DiskView&) = default;
  DiskView& operator=(const DiskView&) = default;
};

/// Appends disk operations to the effects of one step. If the agent has no disk, they do nothing unless stated.
class Disk {
 public:
  Disk(const View& view, Outbox& out) : state_(view.disk), out_(out) {}

  /// Whether the agent has a disk. Test it before building a record that is expensive.
  explicit operator bool() const { return state_ != nullptr; }

  /// DiskView describes these three functions. After a process kill the last records may not be durable yet, so call
  /// barrier() or sync() before sending anything that depends on them.
  std::span<const RecordPtr> recovered() const { return state_ ? state_->recovered() : std::span<const RecordPtr>(); }
  std::uint64_t restarts() const { return state_ ? state_->restarts() : 0; }
  std::size_t records() const { return state_ ? state_->records() : 0; }

  /// Appends a record. A power failure keeps all of it or none, and never keeps it without the earlier ones.
  void write(RecordPtr record);
  template <class Kind>
  requires std::is_base_of_v<Record, Kind>
  void write(Kind record) {
    if (state_) write(RecordPtr(share(std::move(record))));
  }
  /// Replaces all earlier records by these, as one atomic write. The earlier ones are freed once it is synced.
  void compact(std::vector<RecordPtr> snapshot);

  /// Starts a sync, and holds all later messages, of this step and of later ones, until every earlier write is durable.
  /// They keep their order, and are lost if the process dies. Timers, computations and events are not held. A barrier
  /// costs nothing if all writes are durable.
  void barrier();
  /// Sends a message that depends on no write, ahead of those that a barrier holds. Without a disk it is a plain send.
  /// A layer in the stack that rewrites the message makes it wait like any other.
  void send_unheld(Recipients to, RecordPtr body);
  /// Emits an event in order with the messages that a barrier holds. Without a disk it is a plain emit.
  void emit_held(RecordPtr event);
  /// Emits an event that is lost with the writes of this step, if a stop ends the step early. Without a disk it is a
  /// plain emit.
  void emit_with_writes(RecordPtr event);

  /// Starts a sync and holds nothing. WorkFinished{key, true} follows in a later step, when every earlier write is
  /// durable. Syncs finish in order, and those that wait at the same time share one flush (group commit). Without a
  /// disk there is no WorkFinished: the function returns false, and the caller continues at once.
  bool sync(WorkKey key);
  /// Starts a sync whose end is not reported.
  void sync();

 private:
  const DiskView* state_;
  Outbox& out_;
};

}  // namespace conclave
