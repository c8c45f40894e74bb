// Decides whether work is incomplete or saturated. The whole run and each instance get the same assessment, and a run
// is incomplete or saturated if one of its instances is.
#pragma once

#include <functional>
#include <nlohmann/json.hpp>
#include <span>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "simulator/run/results/phases/measurements.hpp"
#include "simulator/run/results/usage/bottleneck.hpp"
#include "simulator/run/results/work/work_ledger.hpp"

namespace conclave {

struct WorkAssessment {
  std::string instance;  ///< empty for the whole run
  std::vector<WorkCount> counts;
  nlohmann::ordered_json timing;  ///< the object `work_timing` of the results
  /// Each list has at most one advisory for each kind of work, which its value `work` names.
  std::vector<Advisory> incomplete, saturated;
  std::vector<WorkCount> incomplete_counts;  ///< Each advisory of `incomplete` is made from one of these.
  std::vector<SaturatedWork> saturated_kinds;
  bool has_overdue = false;  ///< some work waited for longer than in a sound run
};

/// Whether the open units are lost. That holds for messages if nothing was pending at the end, such as a copy on its
/// way or a timer for a retransmission.
bool are_open_units_lost(const WorkCount& work, const RunEnd& end);

/// `find_busiest` is called only for saturated work.
WorkAssessment assess_work(const WorkLedger& ledger, std::span<const Outcome* const> outcomes, const RunEnd& end,
                           const std::function<ResourceUse()>& find_busiest);

/// Adds what the totals have hidden, and names the instances in the advisories.
void add_instance_findings(std::span<const WorkAssessment> instances, WorkAssessment& totals);

}  // namespace conclave
