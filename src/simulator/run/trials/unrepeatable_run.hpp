// What a command says about a folder whose run it cannot repeat.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

namespace conclave {

bool has_trace_file(const std::filesystem::path& folder);

/// The obstacle that the loader's errors follow.
inline constexpr std::string_view kUnloadableScenario = "its scenario.yaml no longer loads:\n";

/// The command that runs the folder's scenario.yaml with a trace, into a folder that does not exist yet. If `reason`
/// says that this file no longer loads, it runs the corrected copy.
std::string command_for_new_run(const std::filesystem::path& folder, std::string_view reason);

struct UnrepeatableRun {
  /// `obstacle` continues a sentence about the folder, as in "its run was interrupted". More lines may follow it.
  UnrepeatableRun(const std::filesystem::path& folder, const std::string& obstacle);

  /// The reason, and the command on a line of its own.
  std::string message() const;

  std::string reason;  ///< It names the folder, its release, the obstacle, and what to know before a new run.
  std::string command;
};

}  // namespace conclave
