// A member's note to the outcome about a task that moves. It is not an event (core/hosting/work_control.hpp).
#pragma once

#include <cstdint>
#include <string_view>

#include "core/hosting/work_control.hpp"
#include "core/outbox.hpp"
#include "core/record.hpp"

namespace conclave {

/// A task that has not started leaves the worker or the branch for which it was scheduled.
struct TaskMoveNote : RecordOf<TaskMoveNote> {
  static constexpr std::string_view kName = "task_move_note";
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  static void fields(auto&, auto&) {}
};

inline void note_task_move(std::uint64_t job, std::uint32_t task, Outbox& out) {
  out.emit(WorkControl{.action = WorkControl::Action::annotate, .note = share(TaskMoveNote{.job = job, .task = task})});
}

}  // namespace conclave
