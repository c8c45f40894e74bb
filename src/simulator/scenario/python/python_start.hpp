// Lets a command that forks many runs start Python once for all of them.
#pragma once

namespace conclave {

/// Starts the interpreter and imports the package `conclave`, so that child processes inherit both. The environment
/// changes only in a process that then loads Python files, and only such a process reports a failure of the start.
/// The module `python` sets this pointer, which is null in a program without that module.
inline void (*start_python_early)() = nullptr;

}  // namespace conclave
