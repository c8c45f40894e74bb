// The layer that gives an agent a disk. It owns the stored records, executes the operations of core/disk.hpp, and
// replaces everything inside it by a new instance at a restart.
//
// It is outside all layers of the stack, so each twin has a disk of its own. Stalls and slowdowns are directly outside
// it, and control it with DiskCommand messages. Kills and power failures come from the agent's Process.
//
// The disk and the clock are layers, so a scenario without them pays nothing, and the same code runs in both executors
// and in the search. New inputs and effects in the engine would need support in every driver of a protocol, and in
// every other layer. As a cost, an agent with a disk or a clock cannot use vote batching.
//
// A protocol's operations are `disk_request` records, which this layer removes. A step writes when it begins. If a stop
// ends it early and the memory is lost, the Process retracts those writes and their events. A durable reliable layer
// stores each of its steps as one transaction, which includes the positions of the ordering layer inside it. The layer
// also numbers the changes of an application's own files (core/hosting/file_host.hpp), times their syncs, and tells
// them of a power failure.
//
// With `state: kept`, a sync in progress starts again. If a fault begins with `when`, only a stalled agent still sends
// that message. Faults may overlap on one agent, which does not notice the end of a sync, or of a stall, while it is
// paused. The end of a sync costs no `handling`, and waits neither for the inbox nor for the `handling` of another
// input. It does wait for the signatures and the `spend` of the step in progress.
//
// Except in `utilisation`, which refers to the period of the work, a sync that never finishes counts in the metrics
// until the last event of the run, or until `stop_at` if work is still open.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "core/catalog.hpp"
#include "core/hosting/disk_request.hpp"

namespace conclave {

class Process;
struct DiskSection;

/// Valid only in a Message from kNobody, which no agent can send.
struct DiskCommand : RecordOf<DiskCommand> {
  static constexpr std::string_view kName = "disk_command";
  /// Each stall is followed by one resume, and each slow_down by one speed_up. Each kill and power_off is followed
  /// by one restart. Those three act only when the agent takes an input, so prefer a Stop (host/stop.hpp).
  enum class Action : std::uint8_t { kill, power_off, restart, stall, resume, slow_down, speed_up };
  /// A sync takes `factor` times as long, plus `by`.
  struct Slowdown {
    Factor factor;
    Duration by;
    bool operator==(const Slowdown&) const = default;
  };

  Action action = Action::kill;
  std::optional<std::uint64_t> keeps;  ///< for power_off: the unsynced writes that survive; random if not set
  Slowdown slowdown{};                 ///< for slow_down and speed_up
  static void fields(auto&, auto&) {}
};

/// Whether an outage of the agent's host ended after `since` and no later than `now`. It distinguishes a power failure
/// from the Restarted of `crash_recover`, which keeps the memory.
using HostRebooted = std::function<bool(AgentId agent, Time since, Time now)>;

using MakeLayer = std::function<std::unique_ptr<Layer>(const Deployment&)>;

/// `process` is null for an agent without stops.
MakeLayer disk_layer(std::shared_ptr<const DiskSection> section, HostRebooted rebooted,
                     std::shared_ptr<Process> process = nullptr);

}  // namespace conclave
