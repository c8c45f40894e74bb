// What names a message from the step that sent it to the step that takes it up.
#pragma once

#include <cstdint>

#include "core/link_rule.hpp"
#include "engine/event_queue.hpp"

namespace conclave {

/// Which copy of which message it is, wherever it is on its way.
struct CopyId {
  AgentId from{};
  std::uint32_t copy = 0;    ///< 0 the message itself, more what a link rule added
  std::uint64_t number = 0;  ///< the sender's, of the message
  Time departed;             ///< when the step that sent it was done

  CopyId with_copy(std::uint32_t other) const { return {from, other, number, departed}; }
  /// As link rules see it, if it leaves at once.
  Envelope envelope(AgentId to) const { return {from, to, Envelope::identify(from, number), departed}; }
  /// The same for a copy whose first and last bit leave at these times.
  Envelope envelope(AgentId to, Time leaves, Time left) const {
    return {from, to, Envelope::identify(from, number), departed, leaves, left};
  }

  /// The entry of a queue which says that this happens to it, then and there.
  QueueEntry entry(Occurrence what, Time time, AgentId at, std::uint32_t slot = 0) const {
    return {.time = time,
            .agent = at,
            .what = what,
            .copy = static_cast<std::uint8_t>(copy),
            .source = index(from),
            .slot = slot,
            .number = number};
  }
  /// The other way round: an entry has no room for when it departed.
  static CopyId of(const QueueEntry& entry, Time departed) {
    return {AgentId{entry.source}, entry.copy, entry.number, departed};
  }
};

}  // namespace conclave
