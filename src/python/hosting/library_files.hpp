// The files that compiled libraries open, test or list by themselves, which raises no audit event in Python.
//
// A library calls the C library through a table of addresses. The entries of the functions that take paths are replaced
// by functions that note the path first. Unlike a filter of system calls, this works on every kernel, and sees no file
// that the simulator or the interpreter opens. It misses a library that makes the system call itself.
#pragma once

#include "simulator/scenario/python/python_reads.hpp"

namespace conclave::python {

/// The libraries that are loaded now belong to the simulator or the interpreter, and will never be observed.
void exempt_loaded_libraries();
/// Observes each library that has been loaded since the last call. Requires exempt_loaded_libraries() and the GIL.
void observe_new_libraries();

/// The questions and the writes of observed libraries in this process and its ancestors.
PythonReads reads_of_libraries();

}  // namespace conclave::python
