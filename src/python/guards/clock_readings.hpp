// Counts how often one step reads the clock, so that conclave/_loop/_busy_waits.py can let time pass for a loop that
// waits for it.
#pragma once

namespace conclave::python {

/// Call it before each reading. The calling thread may wait in it, so the current context can be another one
/// afterwards. Throws Raised.
void note_clock_reading();

}  // namespace conclave::python
