// The ways in which a run is over before `stop_at`: an agent in Python ends it, nothing is left to happen, or all work
// has settled (run/judge/settled_end.hpp).
#pragma once

#include <string_view>

#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

/// Emitting it ends the run. The windowed executor supports that only in scenarios with Python files.
struct RunEndRequested : RecordOf<RunEndRequested> {
  static constexpr std::string_view kName = "run_end_requested";
  static void fields(auto&, auto&) {}
};

}  // namespace conclave
