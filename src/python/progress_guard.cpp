#include "python/progress_guard.hpp"

#include <fmt/core.h>

#include <set>

#include "python/object.hpp"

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
  const std::string text = fmt::format(
      "simulated time stands still: {} steps in a row were at most 1 ns apart. Give timers a delay above zero, and "
      "do not exchange messages for ever without latency",
      steps_);
  const Object builtins = Object::own(api.PyImport_ImportModule("builtins"));
  api.PyErr_SetString(builtins["RuntimeError"].get(), text.c_str());
  throw Raised();
}

}  // namespace conclave::python
