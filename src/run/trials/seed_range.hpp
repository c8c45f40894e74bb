// Runs one scenario for consecutive seeds, and collects the verdicts and the numbers in the results.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/time.hpp"
#include "run/results/run_verdict.hpp"
#include "run/trials/given_scenario.hpp"

namespace conclave {

/// The numbers of `performance` that are kept, beside those of number_paths().
inline constexpr std::array kSeedPerformancePaths{"performance.latency_ns.mean", "performance.latency_ns.p50",
                                                  "performance.latency_ns.p99", "performance.completed_per_s",
                                                  "performance.completed_share"};

struct SeedRun {
  RunVerdict verdict;
  std::vector<std::pair<std::string, double>> numbers;  ///< by their paths in the results
};

struct SeedResults {
  std::map<std::uint64_t, SeedRun> runs;  ///< by seed; without those that an interrupt has prevented or killed

  /// The values of each result path, in the order of the seeds. A missing metric counts as zero.
  std::map<std::string, std::vector<double>> numbers() const;
  /// Whether several runs all gave the same numbers. Fingerprints still differ, because keys depend on the seed.
  bool all_equal() const;
};

/// Requires `first.seed`. Calls `progress` with the number of finished runs. An interrupt ends it early.
SeedResults run_seed_range(const GivenScenario& given, const Overrides& first, std::uint64_t count, unsigned jobs,
                           Duration time_limit, const std::function<void(std::uint64_t)>& progress);

}  // namespace conclave
