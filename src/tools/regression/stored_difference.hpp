// Compares two runs by their stored results. Equal events can have other verdicts, because the checks can differ.
//
// If the runs differ and come from two releases, `diff` names these first. Verdicts that differ give the exit code 1,
// unless the only difference is a passed check that one run lacks. For a differing input, `diff` shows up to three
// immediate reactions, such as the crash that a timer begins. A timer has no causes, because a trace does not say what
// has set it.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "tools/regression/test_figures.hpp"

namespace conclave {

struct ChangedVerdict {
  std::string check;  ///< It is empty for the verdict of the whole run.
  std::string a;      ///< It is empty if the run has no such check, and so is `b`.
  std::string b;
  bool only_passes = true;  ///< Wherever it was checked, it has passed.
};

struct StoredDifference {
  bool equal = false;  ///< The fingerprints are equal, so the events are too. `figures` is then empty.
  std::vector<ChangedVerdict> verdicts{};
  std::vector<FigureChange> figures{};  ///< `before` is the value of A. A figure that a run lacks has no value there.
};

/// True unless the run or a check has another outcome. A passed check that only one run has is no disagreement.
bool verdicts_agree(const std::vector<ChangedVerdict>& changes);

/// Takes the folders of two runs. The list is empty if one of them has only a trace. Throws UserError.
std::vector<ChangedVerdict> compare_stored_verdicts(const std::filesystem::path& a, const std::filesystem::path& b);

/// Takes the folders of two runs. Throws UserError.
StoredDifference compare_stored_runs(const std::filesystem::path& a, const std::filesystem::path& b);

}  // namespace conclave
