// The testimony that the root needs before it accuses a manager of favouring.
#pragma once

#include <string_view>

#include "core/record.hpp"
#include "protocols/hierarchy/messages.hpp"

namespace conclave {

/// Root to a member without results: has this manager left you without work for the last `period`?
struct HierarchyIdleQuery : RecordOf<HierarchyIdleQuery> {
  static constexpr std::string_view kName = "hierarchy_idle_query";
  Epoch epoch;
  AgentId manager = kNobody;
  Duration period{};
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("manager", self.manager);
    field("period", self.period);
  }
};

/// The answer, if it is yes.
struct HierarchyIdle : RecordOf<HierarchyIdle> {
  static constexpr std::string_view kName = "hierarchy_idle";
  /// The epoch of the query that this message answers.
  Epoch epoch;
  static void fields(auto& self, auto& field) { field("epoch", self.epoch); }
};

}  // namespace conclave
