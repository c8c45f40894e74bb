// Which scenarios `conclave test` runs.
#pragma once

#include <algorithm>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

namespace conclave {

struct ScenarioSelection {
  std::vector<std::filesystem::path> scenarios;  ///< in order
  std::set<std::filesystem::path> searched;      ///< folders all of whose scenarios are selected
  std::set<std::filesystem::path> skipped;       ///< YAML files of other tools in those folders
  std::vector<std::filesystem::path> left_out{};  ///< see leave_out_expected_failures()

  bool has(const std::filesystem::path& scenario) const {
    return std::binary_search(scenarios.begin(), scenarios.end(), scenario);
  }
  /// Those that are searched, and those of single scenarios.
  std::set<std::filesystem::path> folders() const;
};

/// Files, and all scenarios in folders, where sweep files and the results of runs are passed over. Throws UserError for
/// a path that does not exist or leads to no scenario. The counterexamples of earlier tests are passed over too, in
/// `found_folder` and in the default folder.
ScenarioSelection select_scenarios(const std::vector<std::string>& paths, const std::filesystem::path& found_folder);

/// Keeps the scenarios whose path contains one of the texts. Throws UserError if a text is in no path.
void filter_scenarios(ScenarioSelection& selection, const std::vector<std::string>& texts);

/// Leaves out the scenarios whose `expect` or record says that they fail, because they often need their own seed.
/// Throws UserError if no other remains.
void leave_out_expected_failures(ScenarioSelection& selection);

/// The scenarios that select_scenarios() finds in this folder, and its sweeps. Throws filesystem_error.
std::set<std::filesystem::path> inputs_below(const std::filesystem::path& folder);

/// Whether select_scenarios() finds any in this folder. Throws UserError if the folder cannot be searched.
bool holds_scenarios(const std::filesystem::path& folder, const std::filesystem::path& found_folder);

}  // namespace conclave
