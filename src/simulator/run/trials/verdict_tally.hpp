// Counts the verdicts of many runs: by status, by failed check, by warning and note, and by missed expectation.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "simulator/run/results/verdicts/run_verdict.hpp"

namespace conclave {

class StatusCounts {
 public:
  void add(RunStatus status, std::uint64_t runs = 1);
  std::uint64_t of(RunStatus status) const;
  std::uint64_t without_result() const;
  /// "3 without a result (1 crashed, 2 timed out)"; empty if every run has one.
  std::string without_result_text() const;

 private:
  std::map<RunStatus, std::uint64_t> counts_;
};

/// The counts do not depend on the order in which the runs are added.
struct VerdictTally {
  /// Orders the runs. Only a sweep has more than one point.
  struct Place {
    std::size_t point = 0;
    std::uint64_t seed = 0;
    bool operator<(const Place& other) const { return std::pair(point, seed) < std::pair(other.point, other.seed); }
  };

  /// The runs that have one thing in common.
  struct Count {
    std::uint64_t runs = 0;
    Place first{};
    std::string name{};  ///< The name of the check or the expectation, or the kind of the advisory.
    std::string text{};  ///< The text in the first run.
    bool texts_differ = false;
  };
  using Counts = std::map<std::string, Count>;  ///< The key is the name, or the topic of the advisory.

  std::uint64_t runs = 0;
  std::uint64_t with_warnings = 0;
  std::uint64_t with_notes = 0;
  std::uint64_t with_missed_expectations = 0;
  StatusCounts statuses;
  Counts violated;
  Counts vacuous;
  Counts warnings;
  Counts notes;
  Counts missed_expectations;

  void add(const RunVerdict& verdict, Place place);
};

}  // namespace conclave
