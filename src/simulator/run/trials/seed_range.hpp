// Runs one scenario for consecutive seeds, and collects the verdicts and the numbers in the results.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/time.hpp"
#include "simulator/run/results/figure_values.hpp"
#include "simulator/run/results/verdicts/run_verdict.hpp"
#include "simulator/run/trials/given_scenario.hpp"

namespace conclave {

struct SeedRun {
  RunVerdict verdict;
  std::vector<std::pair<std::string, double>> numbers;  ///< Each number has its path in the results.
  std::string histograms;  ///< The RunHistograms::text() of the main figures, by their paths.
};

struct SeedResults {
  std::map<std::uint64_t, SeedRun> runs;  ///< The run of each seed, unless an interrupt has prevented or killed it.
  std::vector<FigureValue> figures;       ///< the main figures of the first run that has the most

  /// The values of each result path, in the order of the seeds. A run that has not measured one is left out.
  std::map<std::string, std::vector<double>> numbers() const;
  /// Whether several runs all gave the same numbers. Fingerprints still differ, because keys depend on the seed.
  bool all_equal() const;
};

/// Requires `first.seed`. Calls `progress` with the number of finished runs. An interrupt ends it early.
SeedResults run_seed_range(const GivenScenario& given, const Overrides& first, std::uint64_t count, unsigned jobs,
                           Duration time_limit, const std::function<void(std::uint64_t)>& progress);

}  // namespace conclave
