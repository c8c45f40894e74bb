// How checkers learn that a replica has restarted from its disk, and what it has found there.
//
// After such a restart a replica may emit Voted, Decided, Executed and Checkpointed again, or continue silently from
// any slot that it had reached. It must not contradict any earlier event. So it emits Voted only once the vote is
// durable (Disk::emit_held), and again for the votes that it recovers, because a process kill discards held events.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/event.hpp"
#include "core/faults/fault_events.hpp"
#include "core/hosting/disk_events.hpp"
#include "core/record.hpp"

namespace conclave {

/// A replica has read its disk after a restart. Neither its log nor its snapshot holds a value for a later slot.
struct LogRecovered : RecordOf<LogRecovered> {
  static constexpr std::string_view kName = "log_recovered";
  /// The highest slot that the replica holds, decided or not, or 0 if there is none.
  std::uint64_t sequence = 0;
  static void fields(auto& self, auto& field) { field("sequence", self.sequence); }
};

/// True if the event reports a restart from disk.
inline bool recovers_from_disk(const Event& event) {
  return fault_effect(event) == FaultEffect::restarted_from_disk;
}

}  // namespace conclave
