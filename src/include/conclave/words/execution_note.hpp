// What an agent tells the outcome about an execution, outside the events (core/hosting/work_control.hpp).
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>

#include "core/hosting/work_control.hpp"
#include "core/outbox.hpp"
#include "core/record.hpp"

namespace conclave {

struct ExecutionNote : RecordOf<ExecutionNote> {
  static constexpr std::string_view kName = "execution_note";
  RecordPtr started;  ///< The same TaskStarted or TaskBegun object that was emitted.
  std::uint32_t cores = 1;
  bool computes = true;    ///< It computes on its own host, unlike a conversation or sold work.
  bool withdrawn = false;  ///< Its manager has withdrawn it in this step.
  static void fields(auto&, auto&) {}
};

/// The computations that follow in this step count for the note's execution.
inline void annotate_execution(ExecutionNote note, Outbox& out) {
  out.emit(WorkControl{.action = WorkControl::Action::annotate, .note = share(std::move(note))});
}

}  // namespace conclave
