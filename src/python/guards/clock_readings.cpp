#include "python/guards/clock_readings.hpp"

#include <algorithm>
#include <cstdint>

#include "python/context.hpp"
#include "python/cpython/native.hpp"
#include "python/library.hpp"

namespace conclave::python {

namespace {

/// Nearly all steps have fewer readings than this, and so pay only for the count.
constexpr std::uint64_t kUnexaminedReadings = 1000;

struct {
  std::uint64_t step = 0;  ///< as ContextScope::entries() counts
  std::uint64_t left = 0;
} unexamined_readings;

void skip_readings(std::uint64_t count) {
  unexamined_readings = {ContextScope::entries(), count};
}

/// The step takes longer, and its code sees that on its clock.
void advance_step_clock(Duration by) {
  Context& step = current_step();
  const Time from = step.now.value_or(step.view->now);
  const Duration takes = true_time_at(*step.view, from + by) - true_time_at(*step.view, from);
  step.out->spend(std::min(takes, kLongestDuration));
  step.now = from + by;
}

const bool registered =
    add_native<1>("skip_readings", [](Arguments given) { skip_readings(as<std::uint64_t>(given[0])); }) &&
    add_native<1>("advance_clock", [](Arguments given) { advance_step_clock(as<Duration>(given[0])); });

}  // namespace

void note_clock_reading() {
  const Context* context = ContextScope::current();
  if (!context || !context->out || collecting_garbage) return;

  if (unexamined_readings.step != ContextScope::entries()) skip_readings(kUnexaminedReadings);
  if (unexamined_readings.left-- > 0) return;

  skip_readings(kUnexaminedReadings);  // the examination reads the clock too
  skip_readings(runtime("examine_clock_reading")().as<std::uint64_t>());
}

}  // namespace conclave::python
