// Two ways in which a run is over before `stop_at`: an agent in Python ends it, or nothing is left to happen.
#pragma once

#include <string_view>

#include "core/record.hpp"

namespace conclave {

/// Emitting it ends the run. The windowed executor supports that only in scenarios with Python files.
struct RunEndRequested : RecordOf<RunEndRequested> {
  static constexpr std::string_view kName = "run_end_requested";
  static void fields(auto&, auto&) {}
};

/// An observer that also derives from this class learns whether a longer run would have had more events.
class IdleRunReader {
 public:
  /// Called after the last event, if no message, timer, request, computation or restart is pending.
  virtual void note_idle_run() = 0;

 protected:
  ~IdleRunReader() = default;
};

}  // namespace conclave
