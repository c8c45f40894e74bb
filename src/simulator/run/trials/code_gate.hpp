// The gate before a folder's run is repeated. Repeating executes the code that the folder's scenario names, and the
// folder may come from anybody.
//
// The gate does not search the scenario for keys. A child process loads it, and stops where the loader would start the
// code. So the gate covers every way in which a scenario can name some.
//
// A new way to run Python is covered if it goes through the PythonLoader. The repetition itself sets
// `python_confinement`, under which its code cannot change real files.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>

#include "core/time.hpp"
#include "simulator/scenario/load.hpp"

namespace conclave {

/// `ask` runs the code of the user's own folders. For any other it names the files, and asks if there is a terminal.
enum class FolderCode : std::uint8_t { ask, allow, forbid };

/// Whether SimGrid loads the platform as a shared library, which executes its code.
bool has_compiled_platform(const Scenario& scenario);

/// Records, outside the folder, that this user's run has written it. Any later change or copy of the folder's scenario,
/// verdict or inputs is not covered. If the record cannot be written, the folder counts as somebody else's.
void remember_own_folder(const std::filesystem::path& folder);

struct CodeAdmission {
  bool admitted = false;  ///< false also if the scenario has no code
  std::string refusal{};  ///< the reason, with a hint; empty if the run may be repeated
};

/// Prints the notice and asks the question. `load` loads the folder's scenario.
CodeAdmission admit_code(const std::filesystem::path& folder, FolderCode policy, Duration time_limit,
                         const std::function<Loaded()>& load);

/// Calls `load`, but throws std::runtime_error instead of executing code or returning a scenario that would. This
/// process cannot load Python files afterwards.
Loaded load_without_code(const std::function<Loaded()>& load);

}  // namespace conclave
