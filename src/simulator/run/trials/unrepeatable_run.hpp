// What a command says about a folder whose run it cannot repeat.
//
// Some commands then show what is stored. `report` to HTML writes the page without a trace, and `waits` prints the
// parts in verdict.json, without the time by kind of message and by agent; both exit with 0. `diff` says whether the
// fingerprints are equal and which verdicts differ, adds the main figures if the fingerprints differ, and exits with 0
// or 1. The others print no result and exit with 2: `waits` with `--unit` or without stored waits, `trace export`,
// `report` to SVG, and `report A B`.
//
// The message names the release, and gives a command that keeps the stored folder. If scenario.yaml no longer loads,
// that command runs a copy of the folder, which the user makes and corrects first. A new run is not restricted as a
// repetition is, so the message warns if the scenario has `outside_changes: report`, Python modules or external
// programs.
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
