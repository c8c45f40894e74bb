// What the scenarios of a folder must give: `expected.txt` beside them, a line for each, sorted, so that two branches
// that add scenarios merge.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/run/results/verdicts/run_verdict.hpp"
#include "tools/regression/test_figures.hpp"

namespace conclave {

inline constexpr std::string_view kExpectedFile = "expected.txt";

/// By the number of seeds of which they are the means.
using FiguresBySeeds = std::map<std::uint64_t, TestFigures>;

/// What a run gave, or must give.
struct Expectation {
  std::string verdict;
  std::string fingerprint;
  std::string decisions;                       ///< their fingerprint; empty in files of old, which did not hold it
  std::map<std::string, CheckState> failed{};  ///< by name; empty in files that did not hold them
  FiguresBySeeds figures{};                    ///< likewise
  std::string release{};                       ///< the version that recorded it; empty before 0.15.0
  std::set<std::string> passed{};              ///< the checks that hold, except `strict`; empty before 0.15.0
  bool operator==(const Expectation&) const = default;
  std::string text() const { return verdict + " " + fingerprint + (decisions.empty() ? "" : " " + decisions); }

  /// Whether `found` is as expected; with `decisions_only`, whenever and however things were decided.
  bool is_met_by(const Expectation& found, bool decisions_only) const {
    return verdict == found.verdict && (decisions.empty() || decisions == found.decisions) &&
           ((decisions_only && !decisions.empty()) || fingerprint == found.fingerprint);
  }
};

/// By the scenario's file name.
using Expectations = std::map<std::string, Expectation>;

/// Reads a folder's file; nothing is expected if there is none. Lines that say nothing are left out and described in
/// `problems`. Throws UserError if the file cannot be read.
Expectations read_expectations(const std::filesystem::path& folder, std::vector<std::string>& problems);

/// Writes a folder's file unless it says so already; true if it did. Throws OutputError.
bool write_expectations(const std::filesystem::path& folder, const Expectations& expectations);

}  // namespace conclave
