#pragma once

#include "core/options/time_window.hpp"

namespace conclave {

/// One period in which an agent was down.
struct Downtime {
  enum class Cause { crash, pause, host_off };
  Cause cause;
  TimeWindow window;        ///< the window's `until` is kNever while the end is not known
  bool state_lost = false;  ///< the agent restarted without its state at `window.until`
  /// When the cause began. A pause can begin before `window`, which starts at the first input that it holds back.
  Time began = window.from;
  /// Which units of its work the agent still has at `window.until`. A protocol that persists stores those it starts.
  enum class WorkKept { all, started, none };
  WorkKept work_kept = WorkKept::all;
  /// Its cause restarts the agent at a time that the scenario does not state, as churn does.
  bool has_unplanned_end = false;
};

}  // namespace conclave
