// A member's note to the outcome about its cores. It is not an event (core/hosting/work_control.hpp).
#pragma once

#include <cstdint>
#include <string_view>

#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

/// A member that gives no such note uses one core.
struct CoresNote : RecordOf<CoresNote> {
  static constexpr std::string_view kName = "cores_note";
  AgentId member = kNobody;
  std::uint32_t cores = 1;
  static void fields(auto&, auto&) {}
};

}  // namespace conclave
