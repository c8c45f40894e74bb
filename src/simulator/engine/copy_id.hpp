// Identifies a message from the step that sends it to the step that processes it.
#pragma once

#include <cstdint>

#include "core/link_rule.hpp"
#include "simulator/engine/event_queue.hpp"

namespace conclave {

/// One copy of a message. It is the same in all representations that the executors use.
struct CopyId {
  AgentId from{};
  std::uint32_t copy = 0;    ///< the original is copy 0, and duplicates from a link rule have higher numbers
  std::uint64_t number = 0;  ///< the sender's message number
  Time departed;             ///< when the sending step ended

  CopyId with_copy(std::uint32_t other) const { return {from, other, number, departed}; }
  /// The envelope that link rules see, for a copy that leaves without queueing.
  Envelope envelope(AgentId to) const { return {from, to, Envelope::identify(from, number), departed}; }
  /// The envelope of a copy whose first bit leaves at `leaves` and whose last bit at `left`.
  Envelope envelope(AgentId to, Time leaves, Time left) const {
    return {from, to, Envelope::identify(from, number), departed, leaves, left};
  }

  /// The queue entry for the occurrence `what` of this copy, at `time` and at the agent `at`.
  QueueEntry entry(Occurrence what, Time time, AgentId at, std::uint32_t slot = 0) const {
    return {.time = time,
            .agent = at,
            .what = what,
            .copy = static_cast<std::uint8_t>(copy),
            .source = index(from),
            .slot = slot,
            .number = number};
  }
  /// The inverse of entry(). The caller supplies `departed`, which an entry does not store.
  static CopyId of(const QueueEntry& entry, Time departed) {
    return {AgentId{entry.source}, entry.copy, entry.number, departed};
  }
};

}  // namespace conclave
