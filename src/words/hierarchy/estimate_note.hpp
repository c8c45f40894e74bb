// A worker's note to the outcome about a task's estimate. It is not an event (core/hosting/work_control.hpp).
#pragma once

#include <cstdint>
#include <string_view>

#include "core/record.hpp"

namespace conclave {

/// A task of this job has had less work than its estimate. The event EstimateExceeded reports the opposite.
struct OverestimateNote : RecordOf<OverestimateNote> {
  static constexpr std::string_view kName = "overestimate_note";
  std::uint64_t job = 0;
  static void fields(auto&, auto&) {}
};

}  // namespace conclave
