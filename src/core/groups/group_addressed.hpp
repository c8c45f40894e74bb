// How a client of several instances says which of them an event belongs to (docs/reference/checks.md).
#pragma once

#include <string_view>

#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

/// The next event that this agent emits belongs to the instance of a group, as that of a request to the group does.
struct GroupAddressed : RecordOf<GroupAddressed> {
  static constexpr std::string_view kName = "group_addressed";
  AgentId group_first = kNobody;  ///< the first agent of the group
  static void fields(auto& self, auto& field) { field("group_first", self.group_first); }
};

}  // namespace conclave
