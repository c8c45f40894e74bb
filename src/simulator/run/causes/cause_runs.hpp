// Repeats a failed run with subsets of its faults, each time in a child process, until a budget is spent.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "core/value.hpp"
#include "simulator/run/causes/cause_search.hpp"
#include "simulator/run/causes/cause_tester.hpp"
#include "simulator/run/trials/trial.hpp"

namespace conclave {

/// Requires a process that has not made a PreparedRun.
class CauseRuns {
 public:
  /// `resolved` is the failed run's scenario, as if it stood in `file`, and `length` is its simulated time.
  CauseRuns(Value resolved, std::filesystem::path file, Duration length, const CauseBudget& budget);

  /// Returns the run with only these faults; null if it gave no result or the budget is spent. No set is run twice.
  const RunVerdict* with(const FaultSet& faults);
  std::uint64_t count() const { return runs_.size(); }
  /// How many further runs the budget allows, if they are as large as the earlier ones on average.
  std::uint64_t expected_runs_left() const;
  /// Why with() first returned null; empty if it never did.
  const std::string& problem() const { return problem_; }

 private:
  /// This method runs in the child process.
  TrialResult<std::uint64_t> perform(const FaultSet& faults) const;
  std::uint64_t events_left() const;
  std::nullptr_t give_up(std::string problem);

  const Value resolved_;
  const std::filesystem::path file_;
  const Duration length_;
  const CauseBudget budget_;
  std::uint64_t events_ = 0;  ///< The events of all runs. A run that exceeds the budget counts as what was left.
  Duration spent_{};
  std::map<FaultSet, std::optional<RunVerdict>> runs_;
  std::string problem_;
};

}  // namespace conclave
