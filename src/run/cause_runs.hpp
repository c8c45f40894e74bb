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
#include "run/cause_search.hpp"
#include "run/checker_set.hpp"

namespace conclave {

enum class CheckState : std::uint8_t { holds, vacuous, violated };
CheckState state_of(const CheckResult& check);

struct RepeatedRun {
  std::string fingerprint;
  std::vector<CheckState> checks;
  std::vector<std::string> details;
  std::vector<std::string> reworded;  ///< see Verdict
};

/// Requires a process that has not made a Run.
class CauseRuns {
 public:
  /// `resolved` is the failed run's scenario, as if it stood in `file`. `time` is wall time, for all runs together.
  CauseRuns(Value resolved, std::filesystem::path file, std::uint64_t runs_most, Duration time);

  /// The run with only these faults; null if it gave no result or the budget is spent. No set is run twice.
  const RepeatedRun* with(const FaultSet& faults);
  std::uint64_t count() const { return runs_.size(); }
  /// Why with() first returned null; empty if it never did.
  const std::string& problem() const { return problem_; }

 private:
  /// In the child process.
  std::string perform(const FaultSet& faults) const;
  std::nullptr_t give_up(std::string problem);

  const Value resolved_;
  const std::filesystem::path file_;
  const std::uint64_t runs_most_;
  const Duration time_;
  Duration spent_{};
  std::map<FaultSet, std::optional<RepeatedRun>> runs_;
  std::string problem_;
};

}  // namespace conclave
