// The event of a worker that changes its role on its own, under the option `switch_roles`.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/record.hpp"

namespace conclave {

/// A worker takes a role for a task, which it starts or resumes at once.
struct RoleChanged : RecordOf<RoleChanged> {
  static constexpr std::string_view kName = "role_changed";
  std::string role;
  /// The roles that the worker gives up.
  std::vector<std::string> dropped;
  /// The roles that the worker goes on holding.
  std::vector<std::string> kept;
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  static void fields(auto& self, auto& field) {
    field("role", self.role);
    field("dropped", self.dropped);
    field("kept", self.kept);
    field("job", self.job);
    field("task", self.task);
  }
};

}  // namespace conclave
