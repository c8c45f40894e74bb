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

/// An observer that also derives from this class learns whether a longer run would have had more events.
class IdleRunReader {
 public:
  /// Called after the last event, if no message, timer, request, computation or restart is pending.
  virtual void note_idle_run() = 0;

 protected:
  ~IdleRunReader() = default;
};

/// A checker or outcome that also derives from this class can keep a run going after all its work has ended.
class TimeDemand {
 public:
  /// True if the observer waits for an event. It is called between events.
  virtual bool needs_time(Time stop_at) const = 0;

 protected:
  ~TimeDemand() = default;
};

}  // namespace conclave
