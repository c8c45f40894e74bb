// The events by which a user's protocol enters its own units of work in the run's work ledger:
//
//   out.emit(WorkUnitStarted{.kind = "orders", .number = request.number, .request = request.number});
//   out.emit(WorkUnitReached{.kind = "orders", .number = order, .owner = customer, .stage = "a free cook"});
//   out.emit(WorkUnitEnded{.kind = "orders", .number = order, .owner = customer});
//
// The built-in families need none of them, because their own events mark their work.
//
// Any honest agent can end a unit.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

/// The agent starts a unit of work, and is its owner. It has no effect on a unit that is still open.
struct WorkUnitStarted : RecordOf<WorkUnitStarted> {
  static constexpr std::string_view kName = "work_unit_started";
  std::string kind;          ///< a noun in the plural, which becomes a key in the results
  std::uint64_t number = 0;  ///< the unit's number among the owner's units of this kind
  /// The workload's request that it serves, whose offer starts the latency; 0 if there is none. Once an agent has named
  /// a request, every request of its group counts as work of this kind, whether it is started or not.
  std::uint64_t request = 0;
  static void fields(auto& self, auto& field) {
    field("kind", self.kind);
    field("number", self.number);
    field("request", self.request);
  }
};

/// A unit of work enters a stage. It is optional, and only makes the parts of the unit's latency more exact.
struct WorkUnitReached : RecordOf<WorkUnitReached> {
  static constexpr std::string_view kName = "work_unit_reached";
  std::string kind;
  std::uint64_t number = 0;
  std::optional<AgentId> owner{};  ///< without a value, the unit belongs to the emitting agent
  /// What the unit waits for from now on, such as "a free server". If a unit enters a stage again, the time since its
  /// first entry counts as failed attempts.
  std::string stage;
  bool executes = false;  ///< the agent computes for this unit until the next stage
  static void fields(auto& self, auto& field) {
    field("kind", self.kind);
    field("number", self.number);
    field("owner", self.owner);
    field("stage", self.stage);
    field("executes", self.executes);
  }
};

/// A unit of work is completed or has failed. It has no effect unless the unit is open.
struct WorkUnitEnded : RecordOf<WorkUnitEnded> {
  static constexpr std::string_view kName = "work_unit_ended";
  std::string kind;
  std::uint64_t number = 0;
  std::optional<AgentId> owner{};  ///< without a value, the unit belongs to the emitting agent
  bool failed = false;
  static void fields(auto& self, auto& field) {
    field("kind", self.kind);
    field("number", self.number);
    field("owner", self.owner);
    field("failed", self.failed);
  }
};

}  // namespace conclave
