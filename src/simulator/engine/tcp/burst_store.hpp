// The bursts that the entries of one event queue refer to.
//
// In all-to-all voting, each pair of agents can have a burst and an acknowledgement in flight. Nearly all of them are
// one thin segment, of which the store keeps only the fields that are read later and that its entry lacks.
#pragma once

#include <cstdint>
#include <utility>

#include "simulator/engine/pool.hpp"
#include "simulator/engine/tcp/burst.hpp"

namespace conclave {

class BurstStore {
 public:
  /// Returns the entry that refers to the burst. Its field `local` says that the burst is stored in a short form.
  QueueEntry put(QueueEntry entry, Burst&& burst) {
    const TcpEvent event = tcp_event_of(entry);
    if (event >= TcpEvent::timer) return entry;

    if (event == TcpEvent::acknowledgement && is_thin_segment(burst)) {
      entry.local = true;
      entry.slot = acknowledgements_.take();
      acknowledgements_[entry.slot] = {burst.connection, burst.range.end};
    } else if (event == TcpEvent::at_receiver && is_thin_segment(burst) && is_plain_message(burst)) {
      entry.local = true;
      entry.slot = segments_.take();
      segments_[entry.slot] = shortened(std::move(burst));
    } else {
      entry.slot = whole_.take();
      whole_[entry.slot] = std::move(burst);
    }
    return entry;
  }

  /// Removes and returns the entry's burst, or an empty one if the event has none.
  Burst take(const QueueEntry& entry) {
    if (tcp_event_of(entry) >= TcpEvent::timer) return {};
    if (entry.local) return tcp_event_of(entry) == TcpEvent::at_receiver ? take_segment(entry) : take_ack(entry);

    whole_.give_back(entry.slot);
    return std::move(whole_[entry.slot]);
  }

  /// Prefetches the entry's burst. Requires a TCP entry.
  [[gnu::always_inline]] void fetch_ahead(const QueueEntry& entry) const {
    if (tcp_event_of(entry) >= TcpEvent::timer) return;

    if (!entry.local) {
      whole_[entry.slot].fetch_ahead();
    } else if (tcp_event_of(entry) == TcpEvent::at_receiver) {
      __builtin_prefetch(&segments_[entry.slot]);
      __builtin_prefetch(&segments_[entry.slot].sparse);
    } else {
      __builtin_prefetch(&acknowledgements_[entry.slot]);
    }
  }

 private:
  /// The sender measures no round trip for a thin burst, so its acknowledgement needs no times.
  struct ShortAcknowledgement {
    std::uint64_t connection = 0;
    std::uint64_t end = 0;  ///< The stream offset after the burst's last byte.
  };
  /// A segment with one whole message, on its way to the receiver's link.
  struct ShortSegment {
    std::uint64_t connection = 0;
    std::uint64_t end = 0;
    Time sent{};
    Time left{};
    std::uint64_t message = 0;
    Time departed{};
    RecordPtr body{};
    std::uint32_t receiver_outages = 0;
    std::uint16_t size = 0;  ///< The segment's bytes in the stream.
    bool sparse = false;
  };

  static bool is_thin_segment(const Burst& burst) {
    return burst.thin && burst.segments == 1 && burst.arrived == 1 && burst.advances && !burst.is_cut && !burst.lost &&
           burst.channel == 0;
  }
  static bool is_plain_message(const Burst& burst) {
    return burst.tail == burst.head && burst.queued == Duration::zero() && burst.messages.size() == 1 &&
           burst.messages.front().end == burst.range.end && !burst.messages.front().awaited;
  }

  static ShortSegment shortened(Burst&& burst) {
    TcpMessage& message = burst.messages.front();
    return {.connection = burst.connection,
            .end = burst.range.end,
            .sent = burst.sent,
            .left = burst.left,
            .message = message.id.number,
            .departed = message.id.departed,
            .body = std::move(message.body),
            .receiver_outages = burst.receiver_outages,
            .size = static_cast<std::uint16_t>(burst.range.size()),
            .sparse = burst.sparse};
  }

  Burst take_segment(const QueueEntry& entry) {
    segments_.give_back(entry.slot);
    ShortSegment& segment = segments_[entry.slot];
    Burst burst{.from = AgentId{entry.source},
                .to = entry.agent,
                .number = entry.number,
                .connection = segment.connection,
                .range = {segment.end - segment.size, segment.end},
                .bytes = with_segment_headers(segment.size),
                .sent = segment.sent,
                .left = segment.left,
                .head = entry.time,
                .tail = entry.time,
                .receiver_outages = segment.receiver_outages,
                .sparse = segment.sparse,
                .thin = true,
                .advances = true,
                .departed = true};

    const CopyId id{.from = burst.from, .number = segment.message, .departed = segment.departed};
    burst.messages.push_back({.id = id, .body = std::move(segment.body), .end = segment.end});
    return burst;
  }

  Burst take_ack(const QueueEntry& entry) {
    acknowledgements_.give_back(entry.slot);
    const ShortAcknowledgement& acknowledgement = acknowledgements_[entry.slot];
    return {.from = entry.agent,
            .to = AgentId{entry.source},
            .number = entry.number,
            .connection = acknowledgement.connection,
            .range = {acknowledgement.end, acknowledgement.end},
            .thin = true,
            .advances = true};
  }

  Pool<Burst> whole_;
  Pool<ShortSegment> segments_;
  Pool<ShortAcknowledgement> acknowledgements_;
};

}  // namespace conclave
