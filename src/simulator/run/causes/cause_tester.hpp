// Tests which faults a failure needs, by repeating the run without them. docs/reports.md has the rules.
//
// The repetitions load the resolved scenario, so that derived timers stay as they were. The budget counts runs and
// events, so equal runs store equal results; its wall time only guards against a repetition that does not end. The
// shrinker cannot replace this test: it takes hundreds of runs and changes agents and periods, so it says nothing about
// the original faults. A report of a run folder only reads the stored result, because a folder can name any program.
//
// The repetitions start from a process that was forked before the run (process/standby.hpp). A control run with all
// faults must have the fingerprint of the failed run, or nothing is tested. A check that also fails without any fault
// needs no further runs. Otherwise single faults are left out, and then halves, quarters and so on while the check
// still fails (cause_search.hpp).
//
// When a `clock_error` is left out, its agent gets a perfect clock instead of a sampled one. The batched votes of large
// groups count less than other events towards the budget.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "simulator/process/standby.hpp"
#include "simulator/run/results/report.hpp"

namespace conclave {

struct CauseBudget {
  std::uint64_t runs = 20;
  /// The budget of all runs, in PreparedRun::weighted_events(). A run beyond it gives no result.
  std::optional<std::uint64_t> events = 5'000'000;
  Duration time = std::chrono::seconds(30);  ///< The wall time of all runs.

  /// The budget of `--cause-runs`.
  static CauseBudget of_runs(std::uint64_t count) { return {count, std::nullopt, std::chrono::minutes(10)}; }
};

class CauseTester {
 public:
  /// Requires that this process has not made a PreparedRun yet.
  CauseTester(const Scenario& scenario, const CauseBudget& budget);

  /// Whether test() will repeat this run.
  bool will_repeat(const Report& report, const PreparedRun& run) const;
  /// Returns nothing unless the run has failed. `resolved` is PreparedRun::resolved(). Call it at most once.
  std::optional<CauseTest> test(const Report& report, const PreparedRun& run, const Value& resolved);
  /// How long test() has waited for the repeated runs.
  double wall_time_s() const { return wall_time_s_; }

 private:
  const CauseBudget budget_;
  std::optional<Standby> standby_;  ///< It exists only if there are faults to test.
  double wall_time_s_ = 0;
};

/// Returns a result which says that nothing was tested, and why.
CauseTest untested_causes(const std::string& reason);

}  // namespace conclave
