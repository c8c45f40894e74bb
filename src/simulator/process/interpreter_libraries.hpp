// Gives Python's extension modules the shared libraries of their own installation, such as a conda environment's.
//
// The program has loaded the system's libstdc++ and SQLite before it opens Python, and the loader never takes a second
// library of one name. So the process must start again with the other copies. That happens before any command, because
// Python can be started in a child process, or after the standard input has been read.
#pragma once

namespace conclave {

/// Replaces the process if the interpreter has its own copy of a loaded library, unless that copy is older than the one
/// that the program was built for. The new process has the original environment after this call.
void load_interpreter_libraries(char** arguments);

}  // namespace conclave
