// Orders the causes of a failure or of undone work by their evidence, and decides which of them may name an option.
#pragma once

#include <vector>

#include "core/results/run_cause.hpp"
#include "simulator/run/results/phases/run_evidence.hpp"

namespace conclave {

/// From this utilisation on, the short summary names the busiest resource, and that resource explains undone work.
inline constexpr double kVeryBusy = 0.5;

struct ExplainingOutcomes {
  std::vector<const Outcome*> of_run, of_failed_instances, of_sound_instances;
};

/// Returns the causes with the most telling first, or none if the run needs no explanation. `advice` has the notes of
/// the outcomes, and can get a further one. Requires `facts.faults`.
RunCauses find_run_causes(const RunFacts& facts, const RunEvidence& evidence, const ExplainingOutcomes& outcomes,
                          Advisories& advice);

}  // namespace conclave
