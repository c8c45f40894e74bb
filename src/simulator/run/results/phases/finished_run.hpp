// The first phase of a run's results: what the engine returns, and what is known without any checker or outcome.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "core/advisory.hpp"
#include "core/results/result_detail.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/run/results/usage/group_zones.hpp"
#include "simulator/scenario/expectations/expect.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct FinishedRun {
  const Scenario& scenario;
  RunPlan plan;
  RunResult result;  ///< Its shares refer to the measurement period.
  ResultDetail detail{};
  Expect expect{};                             ///< the scenario's
  std::vector<std::string> injected_faults{};  ///< those that triggered, in words
  nlohmann::ordered_json fault_counts{};       ///< the list `faults` of the metrics
  std::uint64_t idle_samples = 0;              ///< the faults of a swarm that never triggered
  PlacementSummary placement{};
  Advisories setup_advisories{};  ///< They concern the scenario, its options, the placement and the faults.
};

}  // namespace conclave
