#include "simulator/process/interpreter_libraries.hpp"

#include <link.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <sstream>
#include <string>
#include <vector>

namespace conclave {

namespace {

namespace fs = std::filesystem;

constexpr const char* kPreloadVariable = "LD_PRELOAD";
/// Only the second start has it. It holds the user's own value of LD_PRELOAD.
constexpr const char* kOuterPreloadVariable = "CONCLAVE_OUTER_PRELOAD";

std::string variable_or(const char* name, const char* otherwise) {
  const char* value = std::getenv(name);
  return value && *value ? value : otherwise;
}

/// The real file of the interpreter, or an empty path. Asking the interpreter itself would slow down every command.
fs::path interpreter_file() {
  std::error_code missing;
  const std::string name = variable_or("CONCLAVE_PYTHON", "python3");
  if (name.find('/') != std::string::npos) return fs::canonical(name, missing);

  std::istringstream folders(variable_or("PATH", ""));
  for (std::string folder; std::getline(folders, folder, ':');)
    if (const fs::path file = fs::path(folder) / name; ::access(file.c_str(), X_OK) == 0)
      return fs::canonical(file, missing);
  return {};
}

std::vector<fs::path> loaded_libraries() {
  std::vector<fs::path> libraries;
  const auto add = [](dl_phdr_info* library, std::size_t, void* found) {
    if (library->dlpi_name[0] == '/') static_cast<std::vector<fs::path>*>(found)->emplace_back(library->dlpi_name);
    return 0;
  };
  ::dl_iterate_phdr(add, &libraries);
  return libraries;
}

/// The name of a library's real file ends with its full version.
bool can_replace(const fs::path& copy, const fs::path& library) {
  std::error_code missing;
  const fs::path own = fs::canonical(copy, missing);
  if (missing) return false;

  const fs::path loaded = fs::canonical(library, missing);
  return !missing && own != loaded && ::strverscmp(own.filename().c_str(), loaded.filename().c_str()) >= 0;
}

/// The value for LD_PRELOAD, which is empty if no library needs to be replaced.
std::string own_libraries_of(const fs::path& interpreter) {
  // The system's interpreter has the system's libraries. LD_PRELOAD cannot hold a path with one of its separators.
  const fs::path prefix = interpreter.parent_path().parent_path();
  if (prefix.empty() || prefix == "/usr" || prefix.native().find_first_of(" :") != std::string::npos) return {};

  std::string copies;
  for (const fs::path& library : loaded_libraries())
    if (const fs::path copy = prefix / "lib" / library.filename(); can_replace(copy, library))
      copies += ":" + copy.native();
  return copies;
}

void restore_outer_preload() {
  const std::string outer = variable_or(kOuterPreloadVariable, "");
  ::unsetenv(kOuterPreloadVariable);
  if (outer.empty()) {
    ::unsetenv(kPreloadVariable);
  } else {
    ::setenv(kPreloadVariable, outer.c_str(), 1);
  }
}

}  // namespace

void load_interpreter_libraries(char** arguments) {
  if (!std::getenv(kOuterPreloadVariable)) {
    const std::string copies = own_libraries_of(interpreter_file());
    if (copies.empty()) return;

    const std::string outer = variable_or(kPreloadVariable, "");
    ::setenv(kOuterPreloadVariable, outer.c_str(), 1);
    ::setenv(kPreloadVariable, (outer + copies).c_str(), 1);
    std::error_code ignored;
    ::execv(fs::read_symlink("/proc/self/exe", ignored).c_str(), arguments);
  }

  restore_outer_preload();
}

}  // namespace conclave
