// The unit in which links with a queue carry messages: a packet, a piece of a larger message, or a batch of packets.
//
// A parcel's times are on its sender's clock, which leaves out all latency. So on an idle route they never change, and
// each queue and the receiver add the latency that lies before them.
//
// A piece is a sixteenth of its message, but from 1,500 B to 64 kB, and no message has more than 65,536 pieces. A batch
// has the copies for one zone, and is divided again at the cards of its receivers.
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

namespace conclave {

/// A message of at most this size on the wire is one packet. Larger ones cross links in pieces.
inline constexpr std::uint64_t kPacketBytes = 1500;
inline constexpr std::uint64_t kPieceBytesMax = 64'000;

/// The size of all pieces of a message but the last. Only a message of over 4 GB has pieces above kPieceBytesMax.
inline std::uint64_t piece_bytes(std::uint64_t message_bytes) {
  constexpr std::uint64_t kUsualPieces = 16, kPiecesMax = 65'536;
  const std::uint64_t usual = std::clamp((message_bytes - 1) / kUsualPieces + 1, kPacketBytes, kPieceBytesMax);
  return std::max(usual, message_bytes / kPiecesMax);
}

/// A broadcast of one packet whose copies travel in batches.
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

  /// Where the windowed executor keeps the broadcast, and when the last copy that it knows of arrives.
  std::uint32_t slot = kNoSlot;
  Time last_arrival{};

  /// When the copy for this receiver has passed the sender's own link.
  Time own_link_left(AgentId receiver, const Colocation& colocation) const {
    return first_leaves + (colocation.turns_before(receiver, to, host) + 1) * turn;
  }
};

struct LinkParcel {
  enum class Stage : std::uint8_t {
    travelling,
    judged,   ///< The link rules have been applied at the receiver.
    through,  ///< It has passed the receiver's link.
  };

  CopyId id;
  RecordPtr body{};
  AgentId to{};              ///< The receiver, or the first one of a batch.
  std::uint32_t copies = 1;  ///< The number of all receivers of the message.
  std::uint64_t bytes = 0;   ///< The size of the whole message on the wire.
  std::uint64_t offset = 0;  ///< The bytes of the message that earlier pieces have.
  std::uint64_t size = 0;
  std::uint64_t serial = 0;  ///< It ascends in the order in which parcels leave one sender.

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

  std::uint8_t priority = 0;
  Stage stage = Stage::travelling;
  bool is_transfer = false;
  /// A lost parcel goes on without using links, so that the receiver can record the loss.
  std::optional<DropReason> lost{};
  std::shared_ptr<const RadioCopy> radio{};  ///< It is null unless agents have positions.

  // Only a batch has these. Its copies are through at even intervals from `first_left` to `left`, unless the sender's
  // own link lets them go later.
  std::shared_ptr<BatchedBroadcast> broadcast{};
  std::span<const AgentId> receivers{};
  Time first_left{};
  Time own_link_left{};  ///< When the last copy has passed the sender's own link.

  bool is_packet() const { return bytes <= kPacketBytes && !is_transfer; }
  bool is_last() const { return offset + size == bytes; }
  bool is_batch() const { return !receivers.empty(); }
  std::int64_t count() const { return is_batch() ? std::ssize(receivers) : 1; }
  std::uint64_t bytes_on_links() const { return lost ? 0 : size * static_cast<std::uint64_t>(count()); }
  Duration spacing() const { return count() > 1 ? (left - first_left) / (count() - 1) : Duration(); }

  /// How long a link takes for the parcel. The times of a message's pieces add up to exactly that of the whole.
  Duration crossing(const LinkRate& rate, Time begins) const {
    const LinkRate::Period period = rate.at(begins);
    const Duration steady = period.rate.of(offset + bytes_on_links()) - period.rate.of(offset);
    return begins + steady <= period.until ? steady : rate.crossing(bytes_on_links(), begins);
  }

  /// Records the passage of a link from `start` on, on the sender's clock. `whole` is the time that the link would need
  /// for the whole message. Returns by how much the link delays the messages that this parcel completes, in all.
  Duration pass(Time start, Duration takes, Duration whole);
  /// The copy of a batch for the receiver at this position.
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
enum class QueueEvent : std::uint8_t { sending_turn, receiving_turn, loopback, backlog, crash, shared_links };

inline QueueEntry queue_entry(QueueEvent event, Time time, AgentId at, std::uint64_t number = 0) {
  return {.time = time,
          .agent = at,
          .what = event == QueueEvent::crash ? Occurrence::alarm : Occurrence::transport,
          .copy = static_cast<std::uint8_t>(event),
          .lost = QueueEntry::kOfQueues,
          .number = number};
}

/// The event of a parcel at its receiver. A packet arrives with its last bit, in the same order as one that needs no
/// parcel. A piece arrives with its first.
inline QueueEntry arrival_entry(const LinkParcel& parcel) {
  const bool is_through = parcel.stage == LinkParcel::Stage::through;
  const Time time = (parcel.is_packet() || is_through ? parcel.left : parcel.head) + parcel.position;
  QueueEntry entry = parcel.id.entry(Occurrence::arrival, std::min(time, kFarFuture), parcel.to);
  entry.lost = QueueEntry::kOfQueues;
  entry.local = is_through || !parcel.is_packet();  // It does not join the packets on the receiver's link.

  // Two pieces of one message can meet in an instant only if one of them was delayed by a rule or is lost.
  if (!parcel.is_packet() && !is_through)
    entry.copy = static_cast<std::uint8_t>(2 * static_cast<int>(parcel.stage) + (parcel.is_last() ? 1 : 0));
  return entry;
}

}  // namespace conclave
