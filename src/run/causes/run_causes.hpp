// Orders the causes of a failure or of undone work by their evidence, and decides which of them may name an option.
#pragma once

#include <vector>

#include "run/results/work/work_summary.hpp"

namespace conclave {

/// From this utilisation on, the short summary names the busiest resource, and that resource explains undone work.
inline constexpr double kVeryBusy = 0.5;

struct ExplainingOutcomes {
  std::vector<const Outcome*> of_run, of_failed_instances, of_sound_instances;
};

/// Sets the report's `causes`, `fault_causes` and `limit_cause`. Requires `facts.faults`, and a report that
/// summarise_work() has seen.
void explain_run(const RunFacts& facts, const WorkLedger& ledger, UndoneWork undone, const ExplainingOutcomes& outcomes,
                 Report& report);

}  // namespace conclave
