// What a durable reliable layer keeps on the agent's disk: its outbox, its inbox and the positions of the ordering
// layer inside it. All changes of one step form one record, so a power failure keeps all of them or none. A snapshot is
// a record of the same kind, and the running layer applies its own records exactly as a recovery does.
//
// A transaction also contains the events that it makes true, such as the delivery of a message. They stand for the
// application's own writes, and enter the trace when the transaction is durable.
//
// The design has these reasons:
//
// - Only the reliable layer uses the disk, because a power failure could separate the records of several layers. The
// ordering layer reports its positions as ranges (positions.hpp), so a snapshot needs no query to another layer.
// - A restart keeps the epoch, so peers need no new message and see only losses.
// - A delivery behind a barrier would be lost after a process kill, which keeps the record but not what waits for it.
// Emitting it again at each recovery would make every checker, including those of users, tell replays from duplicates.
// - `durable` does not follow from `disk`, because the protocol inside may be the user of the disk.
//
// As a cost, a multicast is stored and sent as separate copies.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <span>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "core/disk.hpp"
#include "protocols/delivery/gone_numbers.hpp"
#include "protocols/delivery/positions.hpp"
#include "words/delivery/policies.hpp"

namespace conclave {

/// A message for one receiver or from one sender. Only an entry that adds a message has its body.
struct StoredCopy {
  AgentId peer = kNobody;
  std::uint64_t sequence = 0;
  std::uint32_t attempts = 0;
  std::uint32_t answered = 0;  ///< The attempts that do not count towards the limit.
  Time submitted{};
  RecordPtr body{};
  static void fields(auto& self, auto& field) {
    field("peer", self.peer);
    field("sequence", self.sequence);
    field("attempts", self.attempts);
    field("answered", self.answered);
    field("submitted", self.submitted);
    field("body", self.body);
  }
};

struct StoredEvent : RecordOf<StoredEvent> {
  static constexpr std::string_view kName = "stored_event";
  RecordPtr event;
  /// Whether the trace already shows the event. No process could know this after a crash, so it is not a field, and it
  /// decides nothing except that the trace shows each committed event once.
  mutable bool traced = false;
  static void fields(auto& self, auto& field) { field("event", self.event); }
};

/// The lists are applied in the order of their declaration.
struct DeliveryTransaction : RecordOf<DeliveryTransaction> {
  static constexpr std::string_view kName = "delivery_transaction";
  std::uint64_t epoch = 0;
  std::vector<StoredRange> ranges;
  std::vector<StoredCopy> accepted;   ///< The messages that enter the outbox.
  std::vector<StoredCopy> attempted;  ///< The messages of the outbox that have new counts of attempts.
  std::vector<StoredCopy> settled;    ///< The messages that leave the outbox.
  std::vector<StoredCopy> held;       ///< The messages that enter the inbox, where they wait for their turn.
  std::vector<StoredCopy> released;   ///< The messages that leave the inbox.
  std::vector<RecordPtr> events;      ///< Each entry is a StoredEvent.
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("ranges", self.ranges);
    field("accepted", self.accepted);
    field("attempted", self.attempted);
    field("settled", self.settled);
    field("held", self.held);
    field("released", self.released);
    field("events", self.events);
  }
};

class DeliveryJournal {
 public:
  /// The key is the peer and the sequence number.
  using StoredCopies = std::map<std::pair<AgentId, std::uint64_t>, StoredCopy>;
  /// What may happen once a transaction is durable.
  struct Continuation {
    std::vector<StoredRange> sendable;  ///< The messages of the outbox that may be sent.
    /// The messages for the protocol inside, each with its sender.
    std::vector<std::pair<AgentId, RecordPtr>> deliveries;
  };

  explicit DeliveryJournal(const DeliveryPolicy& policy) : policy_(policy) {}
  const DeliveryPolicy& policy() const { return policy_; }

  /// Replays the records that earlier processes left. If there are none, a new epoch begins at `start`.
  void recover(std::span<const RecordPtr> records, std::uint64_t start);
  /// These four functions give the state after the last commit.
  std::uint64_t epoch() const { return epoch_; }
  const StoredCopies& outbox() const { return outbox_; }
  const StoredCopies& inbox() const { return inbox_; }
  std::vector<StoredRange> ranges() const;
  /// The HandlerStarted of each handler that has not returned, oldest first.
  std::vector<RecordPtr> unfinished_handlers() const;

  /// The transaction of the current step, and what waits for it.
  DeliveryTransaction& changes() { return changes_; }
  Continuation& after_sync() { return after_sync_; }

  /// Ends a step. Writes its transaction, and passes on its effects, each as soon as it is safe. If anything waits for
  /// the transaction, a WorkFinished with `key` follows.
  void commit(const View& view, const Outbox& step, WorkKey key, Outbox& out);
  /// Takes that WorkFinished. Emits the events of the oldest unsynced transaction, and returns what waited for it.
  Continuation on_synced(Outbox& out);

 private:
  struct Numbers {
    std::uint64_t epoch = 0;
    GoneNumbers members;
  };
  struct Unsynced {
    std::vector<RecordPtr> events;
    Continuation continuation;
    bool gives_up = false;
  };

  void apply(const DeliveryTransaction& transaction);
  void apply(const StoredRange& range);
  void apply_event(const RecordPtr& stored);
  bool is_transactional(const Effect& effect) const;
  bool needs_finished_step(const Effect& effect) const;
  bool may_overtake_sync(const Record& message) const;
  void write(Disk& disk, WorkKey key, bool gives_up);
  void compact_if_long(Disk& disk);

  const DeliveryPolicy policy_;
  std::uint64_t epoch_ = 0;
  StoredCopies outbox_;
  StoredCopies inbox_;
  /// The key is the kind of the set, the peer and the lane.
  std::map<std::tuple<StoredSet, AgentId, std::uint32_t>, Numbers> sets_;
  /// The StoredEvent of each handler that has not returned, by the handler's number.
  std::map<std::uint64_t, RecordPtr> handlers_;
  DeliveryTransaction changes_;
  Continuation after_sync_;
  std::vector<RecordPtr> recovered_events_;  ///< The events from the disk that the trace does not show yet.
  bool recovering_ = false;                  ///< The recovered records may not be durable, so they need a sync.
  std::deque<Unsynced> unsynced_;            ///< There is one entry for each requested sync, oldest first.
  std::uint64_t unsynced_give_ups_ = 0;      ///< The number of entries in `unsynced_` that give a message up.
};

}  // namespace conclave
