// Applies service_stop() to the work that each instance owes, and adds a stop to the counts of the answering check.
//
// This covers work that was failed or excused, and a liveness checker applies the same rule to waiting work. Both
// report in CaseCounts::unserved_since, before the state of the check is derived.
//
// The messages to an agent that stays silent, such as a sequencer, are no service while other agents wait for theirs. A
// fault counts from its first effect, whether a time or a protocol step starts it, so a partition that never drops a
// message does not count at all. If the instance promises no liveness check, waiting requests count as a stop only
// after a lasting fault.
//
// If agents complete some tasks and then exhaust their budget or spending limit for model calls, the remaining tasks
// are excused. They are not excused if the caller's last call had timed out.
#pragma once

#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "observers/ledgers/work_account.hpp"
#include "simulator/run/judge/fault_coverage.hpp"
#include "simulator/scenario/expectations/owed_service.hpp"

namespace conclave {

/// A verdict has this value, as 0, if its instance shows no service only because none of its work was counted.
inline constexpr const char* kNothingCounted = "counted";

class InstanceOutcomes;

class InstanceService {
 public:
  /// Borrows the scenario, the instances, and the accounts of the whole run.
  InstanceService(const Scenario& scenario, const InstanceOutcomes& instances, std::vector<const WorkAccount*> totals,
                  std::vector<FaultOnset> onsets)
      : scenario_(scenario),
        owed_(owed_services(scenario)),
        instances_(instances),
        totals_(std::move(totals)),
        onsets_(std::move(onsets)) {}

  /// Adds a stop of service to the verdict of the check at this position, for one part of the run. Call it before the
  /// check's state is derived from the verdict.
  Verdict with_stop(Verdict verdict, std::size_t check, const Roster& part, Time end) const;

 private:
  const Scenario& scenario_;
  std::vector<OwedService> owed_;
  const InstanceOutcomes& instances_;
  std::vector<const WorkAccount*> totals_;
  std::vector<FaultOnset> onsets_;
};

}  // namespace conclave
