// The runs of `conclave test`: each scenario twice, with a trace and without, and both must give the same.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "tools/regression/test_expectations.hpp"

namespace conclave {

/// What the runs of a scenario gave.
struct Trial {
  RunVerdict verdict;   ///< of its own seed
  std::string failure;  ///< why that gave nothing to compare: a sentence, perhaps with lines of detail
  std::vector<RunVerdict> further_seeds{};  ///< of the following seeds, in order
  double wall_time_s = 0;
  std::vector<std::vector<FigureValue>> figures{};  ///< of each seed, up to the first that has no result
  bool runs_differ = false;                         ///< the failure is that two runs of its own seed differ
};

struct TrialPlan {
  bool strict = false;      ///< warnings fail a run
  std::uint64_t seeds = 1;  ///< the scenario's own, and the following ones, each of which runs once
  /// It replaces the own seed of each scenario. All seeds then run once, and a trial has no `failure`.
  std::optional<std::uint64_t> first_seed;
  unsigned jobs = 1;
  bool update = false;  ///< the results will be recorded, so each run is repeated in a newly loaded process
  Duration time_limit = std::chrono::minutes(5);  ///< of each run
};

/// What expected.txt records of a run that has a result.
Expectation recorded_form(const RunVerdict& verdict);

/// Every line after the first begins so many columns in.
std::string indented(std::string_view text, std::size_t columns);

/// Whether the scenario has Python files or an application. False if it cannot be read.
bool needs_python(const std::filesystem::path& scenario);

struct TrialHandlers {
  /// Whether a trial with a result differs from its record. Its run is then repeated in a newly loaded process, because
  /// forks share their addresses and would hide an order that depends on them.
  std::function<bool(const std::filesystem::path&, const Trial&)> is_mismatch;
  /// It is called in the order of the scenarios. If it returns false, the remaining runs are given up.
  std::function<bool(const std::filesystem::path&, const Trial&)> report;
};

/// Returns false if it was interrupted. It can start this process's command line again, which must lead to
/// perform_requested_run(). Throws OutputError.
bool run_trials(const std::vector<std::filesystem::path>& scenarios, const TrialPlan& plan,
                const TrialHandlers& handlers);

/// In a process that run_trials() has started, it does the run and returns true.
bool perform_requested_run(const TrialPlan& plan);

}  // namespace conclave
