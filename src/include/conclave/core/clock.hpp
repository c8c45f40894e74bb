// The clocks that a protocol can read (docs/clocks.md).
//
//   view.now            the agent's monotonic clock. It can drift or freeze, and it drives the agent's timers.
//   wall_time(view)     the agent's wall clock: the monotonic clock plus an offset and steps. It can go backwards.
//   true_time(view)     the simulation's time, for records that checkers and outcomes read.
//
// All three are equal if the agent's group has no `clock` and the agent has no clock fault.
#pragma once

#include <optional>

#include "core/protocol.hpp"

namespace conclave {

class AgentClock;

/// The clocks of an agent during one step. Use the functions below, which also work if View::clock is null.
class ClockView {
 public:
  const AgentClock& clock;
  const View& true_view;  ///< the same step in true time
};

/// A real process cannot read this clock, so no decision of a protocol may depend on it. One exception is the number of
/// an incarnation, which stands for a stored boot counter: it must grow even if the clock was frozen. Another is
/// the time of a planned change of members, which stands for the command of an operator.
inline Time true_time(const View& view) {
  return view.clock ? view.clock->true_view.now : view.now;
}

/// Returns the reading of the agent's wall clock, which can be before kStartOfRun.
Time wall_time(const View& view);

/// The first true time at which the monotonic clock reads `local` or more; kFarFuture if it never does. It is for
/// records, as true_time() is. A fault of a leader that is not chosen yet can make the real time later.
Time true_time_at(const View& view, Time local);

/// The duration of a timer that fires just after the next step of the wall clock; nothing if no step is to come. Code
/// that waits for a wall-clock time uses it as the kernel's notification that the clock was set.
std::optional<Duration> until_wall_step(const View& view);

}  // namespace conclave
