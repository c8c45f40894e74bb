// How the operations of core/disk.hpp reach the disk layer: as emitted records, which keep their order with the other
// effects of a step and pass through the layers in between. They never appear in a trace.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

struct DiskRequest : RecordOf<DiskRequest> {
  static constexpr std::string_view kName = "disk_request";
  enum class Operation : std::uint8_t { write, compact, barrier, sync, send_unheld, emit_held, emit_with_writes };

  Operation operation = Operation::sync;
  /// The record to write or emit. For `send_unheld`, it is the body of the Send that follows.
  RecordPtr record;
  std::vector<RecordPtr> snapshot;  ///< the records with which `compact` replaces the log
  std::optional<WorkKey> key;       ///< the key with which a `sync` reports its end
  static void fields(auto&, auto&) {}
};

/// Whether a behaviour controls a disk layer whatever its options are. See also controls_disk().
bool is_disk_fault(std::string_view behaviour);

}  // namespace conclave
