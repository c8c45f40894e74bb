// The unit in which links with a queue carry messages: a packet, a part of a larger message, or a batch of these.
//
// A parcel's times are on its sender's clock, which leaves out all latency. So on an idle route they never change, and
// each queue and the receiver add the latency that lies before them.
//
// A batch has the copies for one zone, and is divided again at the cards of its receivers.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "core/record.hpp"
#include "simulator/engine/colocation.hpp"
#include "simulator/engine/departure.hpp"
#include "simulator/engine/network/link_rate.hpp"
#include "simulator/engine/queues/message_part.hpp"

namespace conclave {

/// A broadcast to fewer receivers travels copy by copy.
inline constexpr std::uint32_t kBatchedReceiversMin = 64;
/// A batch takes a link in one turn, so this bounds the error in the order of packets.
inline constexpr std::uint64_t kBatchBytesMax = 16'000;

/// A broadcast of one packet or part whose copies travel in batches.
struct BatchedBroadcast {
  static constexpr std::uint32_t kNoSlot = UINT32_MAX;

  CopyId id;
  AgentRange to;
  std::uint32_t host;  ///< The host of the sender.
  std::uint64_t bytes;
  Time first_leaves;
  Duration turn;  ///< The time for which each copy occupies the sender's own link.
  RecordPtr body;
  /// The receivers behind cards, host by host. Their batches refer to this list until they reach those cards.
  std::vector<AgentId> behind_cards{};
  /// A revision that a shared link makes has the broadcast of its head, whose lists its batch refers to.
  std::shared_ptr<const BatchedBroadcast> origin{};

  /// Where the windowed executor keeps the broadcast, and when the last copy that it knows of arrives.
  std::uint32_t slot = kNoSlot;
  Time last_arrival{};

  /// When the copy for this receiver has passed the sender's own link.
  Time own_link_left(AgentId receiver, const Colocation& colocation) const {
    return first_leaves + (colocation.turns_before(receiver, to, host) + 1) * turn;
  }
};

/// The decision of the link rules about a packet or a head before the card of its receiver.
struct LinkRuling {
  TimeWindow leaving;  ///< The times for which they have decided, on the sender's clock.
  Fate fate;
};

struct LinkParcel {
  enum class Stage : std::uint8_t {
    travelling,
    judged,    ///< The link rules have been applied at the receiver.
    ordered,   ///< It is a part that has also waited for the postponed packets of its pair.
    repeated,  ///< It begins the duplicate of a large message that has passed the receiver's link.
    check,     ///< It reminds the receiver to ask whether a body was cut before `left`.
  };

  CopyId id;
  RecordPtr body{};
  const MessagePart* part = nullptr;  ///< The body, or that of the broadcast, if it is a part.
  AgentId to{};                       ///< The receiver, or the first one of a batch.
  std::uint32_t copies = 1;           ///< The number of all receivers of the message.
  std::uint64_t bytes = 0;            ///< The size of the whole message on the wire.
  std::uint64_t size = 0;             ///< The bytes of this packet or part.
  std::uint64_t serial = 0;           ///< It ascends in the order in which parcels leave one sender.

  Time head{};       ///< When its first bit has entered the latest link.
  Time left{};       ///< When its last bit has passed all links so far.
  Duration alone{};  ///< The time that the whole message needs on the slowest of these links.
  /// How far the clock of the next queue, or of the receiver, is ahead of the sender's.
  Duration position{};

  // The place on its route, which link_paths.hpp maintains.
  Duration latency_before{};  ///< The latency from the sender to `link`.
  Duration latency_after{};   ///< The latency up to the far end of the latest trunk.
  std::uint32_t link = 0;
  std::uint16_t next_hop = 0;
  std::uint8_t limits_passed = 0;  ///< See SharedLinks::enter_limit().

  std::uint8_t priority = 0;
  Stage stage = Stage::travelling;
  /// A lost parcel goes on without using links, so that the receiver can record the loss.
  std::optional<DropReason> lost{};
  std::shared_ptr<const RadioCopy> radio{};  ///< It is null unless agents have positions.

  // See shared_link_rules.cpp for these.
  bool is_past_rules = false;
  bool has_detour = false;  ///< True if the rules have lost or delayed it.
  Duration delay{};         ///< The part of `position` that link rules have added.
  std::optional<LinkRuling> ruling{};

  // Only a batch has these. Its copies are through at even intervals from `first_left` to `left`, unless the sender's
  // own link lets them go later.
  std::shared_ptr<BatchedBroadcast> broadcast{};
  std::span<const AgentId> receivers{};
  Time first_left{};
  Time own_link_left{};  ///< When the last copy has passed the sender's own link.

  bool is_transfer() const { return part && part->message.is_transfer; }
  /// True for a head or a revision.
  bool is_estimate() const { return part && !part->is_last_packet(); }
  bool is_duplicate() const { return !part && id.copy > 0; }
  bool is_batch() const { return !receivers.empty(); }
  std::int64_t count() const { return is_batch() ? std::ssize(receivers) : 1; }
  std::uint64_t bytes_on_links() const { return lost ? 0 : size * static_cast<std::uint64_t>(count()); }
  Duration spacing() const { return count() > 1 ? (left - first_left) / (count() - 1) : Duration(); }

  /// Records the passage of a link from `start` on, on the sender's clock. `whole` is the time that the link would need
  /// for the whole message. Returns by how much the link delays the messages that this parcel completes, in all.
  Duration pass(Time start, Duration takes, Duration whole);
  /// Replaces a head by one with another estimate, or by a revision.
  void set_estimate(std::uint32_t rank, Duration lasts, std::uint64_t bytes_left);
  /// The `head` and `left` of the copy of a batch for the receiver at this position.
  TimeWindow leaving_of_copy(std::size_t receiver, const Colocation& colocation) const;
  /// That copy as a parcel.
  LinkParcel copy_of_batch(std::size_t receiver, const Colocation& colocation) const;
  /// Moves the first receivers of a batch into a batch of their own, and lets this one begin with its next copy.
  /// `first` lists them in ascending order, and must outlive the broadcast.
  LinkParcel split_off(std::span<const AgentId> first, const Colocation& colocation);
};

/// When a link that starts a parcel at `start` is free again. No two parcels start at one instant, which keeps their
/// order at all later links.
inline Time free_after(Time start, Duration takes) {
  return std::min(start + std::max(takes, Duration(1)), kFarFuture);
}

/// The events of queues that have no parcel. The kind is stored in the entry's field `copy`.
enum class QueueEvent : std::uint8_t { sending, receiving, loopback, backlog, crash, shared_links };

inline QueueEntry queue_entry(QueueEvent event, Time time, AgentId at, std::uint64_t number = 0) {
  return {.time = time,
          .agent = at,
          .what = event == QueueEvent::crash ? Occurrence::alarm : Occurrence::transport,
          .copy = static_cast<std::uint8_t>(event),
          .lost = QueueEntry::kOfQueues,
          .number = number};
}

/// The event of a parcel at its receiver. It arrives with its last bit, in the same order as a packet that needs none.
inline QueueEntry arrival_entry(const LinkParcel& parcel) {
  const Time time = std::min(parcel.left + parcel.position, kFarFuture);
  QueueEntry entry = parcel.id.entry(Occurrence::arrival, time, parcel.to);
  entry.lost = QueueEntry::kOfQueues;
  return entry;
}

}  // namespace conclave
