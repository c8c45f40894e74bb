// Names the timers of Python code for the results' `waits`. Both functions require a step, and do nothing unless the
// run measures its waits.
#pragma once

#include "core/ids.hpp"
#include "python/cpython/object.hpp"

namespace conclave::python {

/// Uses the first text in the key of set_timer(), without a number at its end: `("retry", 7)` and `"retry-7"` are both
/// `retry`.
void label_timer_by_key(TimerKey timer, Py key);

/// Uses the file and the line of the innermost running code outside the standard library and this package.
void label_timer_by_place(TimerKey timer);

}  // namespace conclave::python
