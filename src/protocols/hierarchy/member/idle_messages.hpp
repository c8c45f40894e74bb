// The testimony that the root needs before it accuses a manager of favouring.
#pragma once

#include <string_view>

#include "core/record.hpp"
#include "protocols/hierarchy/messages.hpp"

namespace conclave {

/// The root asks a member without results whether this manager has left it without work for the last `period`.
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

/// The member confirms that it has been idle. Otherwise it does not answer.
struct HierarchyIdle : RecordOf<HierarchyIdle> {
  static constexpr std::string_view kName = "hierarchy_idle";
  /// The epoch of the query that this message answers.
  Epoch epoch;
  static void fields(auto& self, auto& field) { field("epoch", self.epoch); }
};

}  // namespace conclave
