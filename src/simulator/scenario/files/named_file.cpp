#include "simulator/scenario/files/named_file.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include "simulator/scenario/files/shipped.hpp"

namespace conclave {

std::filesystem::path find_named_file(const std::filesystem::path& folder, const std::string& file, Location at,
                                      Diagnostics& diagnostics, InputKind kind) {
  std::error_code failed;
  std::filesystem::path path = std::filesystem::canonical(or_shipped(folder, file), failed);

  std::string problem;
  if (failed) {
    problem = fmt::format("cannot find `{}`: {}", file, failed.message());
    if (std::filesystem::path(file).is_relative())
      problem += fmt::format(" (looked in `{}`, the folder of the scenario)", folder.empty() ? "." : folder.string());
  } else if (!std::filesystem::is_regular_file(path, failed)) {
    problem = fmt::format("`{}` is not a file", file);
  } else {
    try {
      read_input(path, kind, file);
      return path;
    } catch (const InputError& error) {
      problem = fmt::format("`{}`: {}", file, error.problem());
    }
  }

  diagnostics.error(at, problem);
  return {};
}

std::string text_of_file(const std::filesystem::path& path, InputKind kind) {
  std::error_code failed;
  if (!std::filesystem::is_regular_file(path, failed) || ::access(path.c_str(), R_OK) != 0) return {};
  return *read_input(path, kind).text;
}

}  // namespace conclave
