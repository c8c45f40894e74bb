// Keeps the Python code of a folder that is only viewed from changing real files.
#pragma once

#include <filesystem>

namespace conclave {

/// It is empty except in a process that repeats a folder's run. Set it to an existing folder before the scenario is
/// loaded. That becomes Python's temporary folder, and Python code can change nothing outside it, whatever the scenario
/// allows.
inline std::filesystem::path python_confinement;

}  // namespace conclave
