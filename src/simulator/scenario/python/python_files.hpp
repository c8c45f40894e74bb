// `python`: files whose components and kinds of messages the rest of a scenario can name. The module `python` installs
// the function that imports them, so the loader does not depend on it.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

struct Draft;

/// The check that fails if Python code raises an exception. Every scenario with `python` has it.
inline constexpr std::string_view kExceptionCheck = "no_exceptions";

struct ImportedPython {
  std::string hash;                                            ///< Scenario::python_hash
  std::function<std::vector<std::filesystem::path>()> inputs;  ///< Scenario::python_inputs
  std::map<std::string, std::string> phrases;                  ///< Scenario::phrases
};

/// Declares what the files define, in place of what other files have defined. Without files it does not start Python.
/// Throws UserError.
using PythonLoader = ImportedPython (*)(const std::vector<std::filesystem::path>& files, bool outside_access);
bool set_python_loader(PythonLoader loader);

/// Imports the files for a command that describes components without a scenario. Throws UserError.
void import_python_files(const std::vector<std::string>& files);

/// Imports the scenario's files, and returns false after an error. Call it before any other section is read.
bool read_python(Draft& draft);
/// Requires read_checks(). Appends kExceptionCheck, and kApplicationStateCheck if a group needs it. Neither
/// appears in the resolved scenario.
void add_exception_check(Draft& draft);

}  // namespace conclave
