// Runs one scenario for consecutive seeds and collects the numbers in the results.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "run/given_scenario.hpp"

namespace conclave {

struct SeedResults {
  /// By offset from the first seed: `failed` lists the failed checks, `numbers` maps result paths to values. Null for a
  /// run that did not finish.
  std::vector<nlohmann::ordered_json> runs;
  std::set<std::uint64_t> failed;  ///< offsets
  std::uint64_t done = 0;

  /// The values of each result path that at least two runs have. A missing metric counts as zero.
  std::map<std::string, std::vector<double>> numbers() const;
  /// Whether all runs gave the same numbers. Fingerprints still differ, because keys depend on the seed.
  bool all_equal() const;
};

/// Requires `first.seed`. Calls `progress` with the number of finished runs. An interrupt ends it early.
SeedResults run_seed_range(const GivenScenario& given, const Overrides& first, std::uint64_t count, unsigned jobs,
                           const std::function<void(std::uint64_t)>& progress);

}  // namespace conclave
