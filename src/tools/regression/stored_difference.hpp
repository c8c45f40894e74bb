// Compares two runs by their stored results, for when the events of one are not available.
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
};

struct StoredDifference {
  bool equal = false;  ///< The fingerprints are equal, so the events are too. The lists are then empty.
  std::vector<ChangedVerdict> verdicts{};
  std::vector<FigureChange> figures{};  ///< `before` is the value of A. A figure that a run lacks has no value there.
};

/// Takes the folders of two runs. Throws UserError.
StoredDifference compare_stored_runs(const std::filesystem::path& a, const std::filesystem::path& b);

}  // namespace conclave
