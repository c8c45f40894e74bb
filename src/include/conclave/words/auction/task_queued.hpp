// The event of a task that waits for bidders before its first call.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

/// An auctioneer has queued a new task behind others that wait for busy bidders.
struct TaskQueued : RecordOf<TaskQueued> {
  static constexpr std::string_view kName = "task_queued";
  std::uint64_t task = 0;
  /// The latest time of the task's first call.
  Time called_by;
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("called_by", self.called_by);
  }
};

}  // namespace conclave
