// How the layer `auctioned` takes a task back from its auctioneer.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/record.hpp"

namespace conclave {

/// Like WorkWanted, it never leaves its agent.
struct WorkWithdrawn : RecordOf<WorkWithdrawn> {
  static constexpr std::string_view kName = "work_withdrawn";
  std::uint64_t task = 0;
  static void fields(auto& self, auto& field) { field("task", self.task); }
};

}  // namespace conclave
