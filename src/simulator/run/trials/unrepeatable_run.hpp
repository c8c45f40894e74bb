// What a command says about a folder whose run it cannot repeat.
#pragma once

#include <filesystem>
#include <string>

namespace conclave {

bool has_trace_file(const std::filesystem::path& folder);

/// The command that runs the folder's scenario.yaml with a trace, into a folder that does not exist yet.
std::string command_for_new_run(const std::filesystem::path& folder);

struct UnrepeatableRun {
  /// `obstacle` continues a sentence about the folder, as in "its run was interrupted". More lines may follow it.
  UnrepeatableRun(const std::filesystem::path& folder, const std::string& obstacle);

  /// The reason, and the command on a line of its own.
  std::string message() const;

  std::string reason;  ///< It names the folder, its release and the obstacle.
  std::string command;
};

}  // namespace conclave
