// What travels of a message above kPacketBytes, or of a transfer. The body between these parts has no events.
//
//   head          It has no bytes, and tells the next link that the body begins and when it is expected to end.
//   revision      It has no bytes either, and corrects that estimate.
//   last packet   It has the last kPacketBytes, and waits at each link until the body is through.
//
// A part is a record, so it takes the routes, the broadcasts and the batches of packets. It is invisible to link rules
// and outages on that way: its receiver applies them to the whole message (queued_receiving.cpp).
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "core/record.hpp"
#include "simulator/engine/departure.hpp"
#include "simulator/engine/queues/packet_limits.hpp"

namespace conclave {

/// A message or a transfer, as its sender's link keeps it.
struct WholeMessage {
  CopyId id{};
  RecordPtr body{};
  std::uint64_t bytes = 0;
  std::shared_ptr<const RadioCopy> radio{};  ///< It is null unless agents have positions.
  std::uint8_t priority = 0;
  bool is_transfer = false;

  bool has_body() const { return bytes > kPacketBytes; }
  bool travels_in_parts() const { return has_body() || is_transfer; }
  std::uint64_t last_packet_bytes() const { return std::min(bytes, kPacketBytes); }
};

struct MessagePart : Record {
  /// A part has its rank as CopyId::copy, which orders the parts of a message that arrive in one instant.
  static constexpr std::uint32_t kHead = 0, kLastPacket = 255;
  static constexpr RecordType kType{.name = "message_part"};

  MessagePart(WholeMessage whole, std::uint32_t its_rank, Time first_left, Duration expected)
      : Record(kType), message(std::move(whole)), rank(its_rank), began(first_left), lasts(expected) {}

  /// The rank of an estimate with this number. The head has the number 0.
  static std::uint32_t rank_of_estimate(std::uint32_t revision) { return std::min(revision, kLastPacket - 1); }
  /// False for the size of most packets, which spares a look at their bodies.
  static bool may_have(std::uint64_t bytes) { return bytes == 0 || bytes == kPacketBytes; }
  /// Returns null for any other record.
  static const MessagePart* of(const Record& record) {
    return record.type == &kType ? static_cast<const MessagePart*>(&record) : nullptr;
  }

  bool is_head() const { return rank == kHead; }
  bool is_last_packet() const { return rank == kLastPacket; }

  WholeMessage message;
  std::uint32_t rank;
  Time began;  ///< When the first bit of the message left its sender's own link.
  /// The expected time from this part to the end of the body. For a last packet, it is its time on that link.
  Duration lasts;
  std::uint64_t bytes_left = 0;  ///< Only a revision has it: the bytes of the body that are still to come.
  Duration alone{};              ///< Only a last packet has it: the time that this link needs for the whole message.
};

}  // namespace conclave
