// SimGrid's clock, which belongs to the process and outlives an engine.
#pragma once

namespace conclave {

/// Call it before a run moves the clock. If this SimGrid's clock cannot be reset, the run requires its own process.
void claim_simgrid_clock();

/// Sets the clock to 0 where that is possible. Requires that no engine is running.
void reset_simgrid_clock();

}  // namespace conclave
