// Minimises a failing schedule while keeping its violation, and finds its point of no return.
#pragma once

#include <cstdint>
#include <optional>

#include "explorer/schedule_runner.hpp"

namespace conclave {

/// Removes deviations, then receivers and time from those that are left, as long as the same check fails on the same
/// subject. If the runner throws ExecutionStopped, `found` is the smallest counterexample so far.
void shrink(ScheduleRunner& runner, Counterexample& found);

/// From `at` on all continuations without further faults fail.
struct NoReturn {
  Time at;
  std::optional<Time>
      last_good;  ///< the moment before, from which at least one went well; nothing if `at` is the first
  std::uint64_t good_number = 0;  ///< of that continuation, for ScheduleRunner::run_until()
  std::uint32_t continuations = 0;
};

/// Nothing if even after the last moment something could go well.
std::optional<NoReturn> point_of_no_return(ScheduleRunner& runner, const Schedule& schedule);

}  // namespace conclave
