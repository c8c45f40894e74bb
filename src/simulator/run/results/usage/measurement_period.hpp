// The period that the shares and bottlenecks of a run refer to.
#pragma once

#include <span>

#include "core/outcome.hpp"
#include "observers/ledgers/work_account.hpp"
#include "simulator/engine/run.hpp"

namespace conclave {

/// Returns the period from the first offer to the end of the last unit of a workload, or to the end of `whole` if one
/// is still open. It is `whole` if there is no such work, or if the work takes no time. A unit whose receiver stays
/// down counts until the receiver went down.
TimeWindow period_of_work(std::span<const WorkAccount* const> accounts, Time end, TimeWindow whole);

/// Returns the end as the outcome sees it: a family's shares refer to the period of its own work, if it has any.
RunEnd end_for(const Outcome& outcome, RunEnd end);

/// Sets the period of the work in the result's end, and makes the usage in its metrics refer to it.
void apply_measurement_period(std::span<const WorkAccount* const> accounts, RunResult& result);

}  // namespace conclave
