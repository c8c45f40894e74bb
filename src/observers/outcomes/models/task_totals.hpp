// What a run reports of its tasks: their ends, their latency, and the cost of each.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "core/advisory.hpp"
#include "core/results/run_cause.hpp"
#include "observers/ledgers/models/conversation_work.hpp"
#include "observers/outcomes/models/call_totals.hpp"

namespace conclave {

struct ModelTaskTotals {
  explicit ModelTaskTotals(const TaskLog& tasks);

  /// `all` is the cost of all calls. Costs are null unless `priced`.
  nlohmann::ordered_json value(const TotalCost& all, bool priced) const;

  std::uint64_t begun = 0;
  std::uint64_t completed = 0;
  std::uint64_t failed = 0;
  DurationSummary latency;  ///< The latency of the completed tasks.
  TotalCost cost;           ///< The cost of all tasks.

  // The following figures cover the tasks that have ended.
  TotalCost ended_cost;
  Money cost_min, cost_p50, cost_p90, cost_p95, cost_p99, cost_max;
};

/// Notes on calls that the cost per task leaves out, or may attribute wrongly. `all` is the cost of all calls.
std::vector<Advisory> model_task_notes(const TaskLog& tasks, const TotalCost& all, bool priced);

/// Explains why tasks in the work ledger are undone, apart from their conversations.
RunCauses model_task_causes(const ConversationWork& work, Time end);

}  // namespace conclave
