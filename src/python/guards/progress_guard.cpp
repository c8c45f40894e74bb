#include "python/guards/progress_guard.hpp"

#include <fmt/format.h>

#include <set>

#include "python/cpython/object.hpp"

namespace conclave::python {

namespace {

std::set<Time> stuck_instants;

}  // namespace

void ProgressGuard::reset() {
  stuck_instants.clear();
}

void ProgressGuard::check_limit() const {
  if (steps_ < kStepsMax && !stuck_instants.contains(last_)) return;
  stuck_instants.insert(last_);
  raise_runtime_error(fmt::format(
      "simulated time stands still: {} steps in a row were at most 1 ns apart. Give timers a delay above zero, and "
      "do not exchange messages for ever without latency",
      steps_));
}

}  // namespace conclave::python
