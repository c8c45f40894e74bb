// Counts the instructions of a guard's run with Callgrind. Unlike its time, they hardly depend on the machine and its
// load.
#pragma once

#include "performance/bench/bench.hpp"

namespace conclave::bench {

/// Counts in all processes of the run. Requires `row.instructions`. Throws std::runtime_error if the run fails.
double count_instructions(const Row& row);

/// Compares a count with the one in record.json. The limit is NaN if the row has none there.
Target instruction_target(const Row& row, double instructions);

}  // namespace conclave::bench
