// What a disk reports to the trace, the metrics and the explorer. Writes are numbered from 1 over the whole run.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

/// The `what` of the `fault_injected` event that precedes the Start of an instance that recovers from its disk.
inline constexpr std::string_view kRecoveredFromDisk = "recovered from disk";
/// The `behaviour` under which a host outage reports that restart.
inline constexpr std::string_view kPowerFailure = "power_failure";

struct DiskWritten : RecordOf<DiskWritten> {
  static constexpr std::string_view kName = "disk_written";
  std::uint64_t write = 0;
  std::string what;  ///< the kind of the record, or `snapshot`
  std::uint64_t bytes = 0;
  static void fields(auto& self, auto& field) {
    field("write", self.write);
    field("what", self.what);
    field("bytes", self.bytes);
  }
};

/// A sync has started. It is also reported when a sync starts again after a restart with state.
struct DiskSyncStarted : RecordOf<DiskSyncStarted> {
  static constexpr std::string_view kName = "disk_sync_started";
  std::uint64_t through = 0;  ///< the last write that the sync covers
  static void fields(auto& self, auto& field) { field("through", self.through); }
};

struct DiskSynced : RecordOf<DiskSynced> {
  static constexpr std::string_view kName = "disk_synced";
  std::uint64_t through = 0;  ///< the last write that is durable now
  std::uint64_t writes = 0;   ///< the number of writes that this sync covered
  Duration took{};            ///< the time that the disk needed, including stalls
  /// The time since the first request that this sync served, including the rest of the previous sync.
  Duration waited{};
  std::uint64_t released = 0;  ///< the number of messages that a barrier held until now
  static void fields(auto& self, auto& field) {
    field("through", self.through);
    field("writes", self.writes);
    field("took", self.took);
    field("waited", self.waited);
    field("released", self.released);
  }
};

/// A sync would have finished now, but the disk is stalled.
struct DiskBlocked : RecordOf<DiskBlocked> {
  static constexpr std::string_view kName = "disk_blocked";
  std::uint64_t through = 0;
  static void fields(auto& self, auto& field) { field("through", self.through); }
};

/// The process has died.
struct DiskInterrupted : RecordOf<DiskInterrupted> {
  static constexpr std::string_view kName = "disk_interrupted";
  std::uint64_t unsynced = 0;  ///< the number of writes that were not durable
  /// The number of unsynced writes that are lost, which are the latest ones. A process kill loses none.
  std::uint64_t lost = 0;
  std::uint64_t held = 0;  ///< the number of messages behind a barrier, which are never sent
  static void fields(auto& self, auto& field) {
    field("unsynced", self.unsynced);
    field("lost", self.lost);
    field("held", self.held);
  }
};

/// A new instance is about to start from the disk.
struct DiskRecovered : RecordOf<DiskRecovered> {
  static constexpr std::string_view kName = "disk_recovered";
  std::uint64_t records = 0;  ///< the number of records that the new instance can read
  static void fields(auto& self, auto& field) { field("records", self.records); }
};

}  // namespace conclave
