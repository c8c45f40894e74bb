// The runs of `conclave test`: each scenario twice, with a trace and without, and both must give the same.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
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
};

struct TrialPlan {
  bool strict = false;      ///< warnings fail a run
  std::uint64_t seeds = 1;  ///< the scenario's own, and the following ones, each of which runs once
  unsigned jobs = 1;
  Duration time_limit = std::chrono::minutes(5);  ///< of each run
};

/// What expected.txt records of a run that has a result.
Expectation recorded_form(const RunVerdict& verdict);

/// Every line after the first begins so many columns in.
std::string indented(std::string_view text, std::size_t columns);

/// Reports the trials in the order of the scenarios. Returns false if it was interrupted. Throws OutputError.
bool run_trials(const std::vector<std::filesystem::path>& scenarios, const TrialPlan& plan,
                const std::function<void(const std::filesystem::path&, const Trial&)>& report);

}  // namespace conclave
