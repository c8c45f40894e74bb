// What a member tells the outcome about an execution, outside the events (core/work_control.hpp).
#pragma once

#include <cstdint>
#include <string_view>

#include "core/record.hpp"

namespace conclave {

struct ExecutionNote : RecordOf<ExecutionNote> {
  static constexpr std::string_view kName = "execution_note";
  RecordPtr started;  ///< the very TaskStarted that was emitted
  std::uint32_t cores = 1;
  bool computes = true;    ///< on its own host, unlike a conversation or sold work
  bool withdrawn = false;  ///< by its manager, just now
  static void fields(auto&, auto&) {}
};

}  // namespace conclave
