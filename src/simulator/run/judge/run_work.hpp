// The work of a whole run. Its accounts come from the outcomes, from the work that users' protocols mark, and from
// the events of protocols that declare no work.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "observers/ledgers/event_work.hpp"
#include "observers/ledgers/user_work.hpp"
#include "simulator/run/judge/run_outcomes.hpp"
#include "simulator/run/results/phases/finished_run.hpp"
#include "simulator/run/results/work/work_assessment.hpp"
#include "simulator/run/results/work/work_ledger.hpp"

namespace conclave {

/// Creates the sources of work whose events can occur. A user's component can emit the events of any family.
std::vector<const EventWork*> make_event_work(const Scenario& scenario, const RunFacts& facts);

std::vector<const WorkAccount*> all_accounts(const NamedOutcomes& outcomes, const UserWork& user_work,
                                             std::span<const EventWork* const> event_work = {});

/// True if there was work, and all of it has ended. Auxiliary work is recorded only on demand, so it must not count.
bool has_work_settled(const Scenario& scenario, const NamedOutcomes& outcomes, const UserWork& user_work);

/// Returns when the last unit ended; nothing unless the work has settled, or if only its counts are known.
std::optional<Time> last_work(const Scenario& scenario, const NamedOutcomes& outcomes, const UserWork& user_work);

/// Builds the ledger of the run, and adds the warnings about the work of users' protocols.
WorkLedger collect_work(const NamedOutcomes& outcomes, const UserWork& user_work,
                        std::span<const EventWork* const> event_work, std::span<const WorkAssessment> instances,
                        WorkResources resources, const FinishedRun& run, Advisories& advisories);

}  // namespace conclave
