// Applies service_stop() to the work that each instance owes, and finds the stops for which a check answers.
//
// This covers work that was failed or excused, and a liveness checker applies the same rule to waiting work, which
// it reports in CaseCounts::unserved_since. Both give the same finding.
//
// The messages to an agent that stays silent, such as a sequencer, are no service while other agents wait for theirs. A
// fault counts from its first effect, whether a time or a protocol step starts it, so a partition that never drops a
// message does not count at all. If the instance promises no liveness check, waiting requests count as a stop only
// after a lasting fault.
//
// If agents complete some tasks and then exhaust their budget or spending limit for model calls, the remaining tasks
// are excused. They are not excused if the caller's last call had timed out.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "observers/ledgers/work_account.hpp"
#include "simulator/run/judge/fault_coverage.hpp"
#include "simulator/run/judge/ruling.hpp"
#include "simulator/scenario/expectations/owed_service.hpp"

namespace conclave {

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

  /// Returns the stop of service in one part of the run for which the check at this position answers, if there is one.
  /// `reported` is the verdict of that part's checker.
  std::optional<UnservedWork> unserved_work(const Verdict& reported, std::size_t check, const Roster& part,
                                            Time end) const;

 private:
  /// Returns the account of the owed kind of work, or else those that a user's protocol has marked.
  std::vector<const WorkAccount*> accounts_of(const OwedService& owed, const Roster& roster, Time end) const;

  const Scenario& scenario_;
  std::vector<OwedService> owed_;
  const InstanceOutcomes& instances_;
  std::vector<const WorkAccount*> totals_;
  std::vector<FaultOnset> onsets_;
};

}  // namespace conclave
