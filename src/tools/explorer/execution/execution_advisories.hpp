// The warnings and notes of a search's executions, counted by kind.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "simulator/run/results/verdicts/run_verdict.hpp"
#include "tools/explorer/deviation.hpp"
#include "tools/explorer/execution/search_scenario.hpp"

namespace conclave {

struct SeenAdvisory {
  RunAdvisory example;
  std::uint64_t executions = 0;  ///< 0 if only the scenario as written has it
  Schedule schedule{};           ///< the example's schedule, which is the first of the shortest
  SearchWorkload workload = SearchWorkload::concurrent;
  std::string command{};  ///< reproduces the example; set after the search
  auto members() { return std::tie(example, executions, schedule, workload, command); }
};

/// Has one entry for each level and kind, in the order in which they first appeared.
struct SeenAdvisories {
  std::vector<SeenAdvisory> all;

  void add_execution(const std::vector<RunAdvisory>& advisories, const Schedule& schedule, SearchWorkload workload);
  void merge(const SeenAdvisory& seen);
  auto members() { return std::tie(all); }
};

}  // namespace conclave
