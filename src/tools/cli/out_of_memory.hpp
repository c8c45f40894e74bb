// The error for exhausted memory.
#pragma once

namespace conclave {

/// Prints the error without allocating memory.
void print_out_of_memory();

/// An allocation that fails in a destructor cannot be caught. From here on it gives the same error and exit code,
/// instead of an abort. Call it once, after SimGrid has installed its own handler, which gets all other cases.
void report_out_of_memory_on_terminate();

}  // namespace conclave
