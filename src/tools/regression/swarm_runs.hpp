// Runs scenarios for many seeds, each with random faults generated from the scenario's `swarm` section.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "simulator/run/results/verdicts/run_verdict.hpp"

namespace conclave {

struct SwarmOptions {
  std::vector<std::string> files;
  std::uint64_t seeds = 100;  ///< per file
  std::uint64_t first = 1;
  unsigned jobs = 1;
  Duration time_limit = std::chrono::seconds(60);
  std::vector<std::string> set;
};

struct SwarmRun {
  std::string file;
  std::uint64_t seed = 0;
  RunVerdict verdict;
  double wall_time_s = 0;
};

/// Calls `report` as each run ends. An interrupt ends it early.
void run_swarm(const SwarmOptions& options, const std::function<void(const SwarmRun&)>& report);

}  // namespace conclave
