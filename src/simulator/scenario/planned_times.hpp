// What a scenario plans to happen and when, from which a run without `stop_at` derives its end.
#pragma once

#include <vector>

#include "core/estimate.hpp"
#include "core/options/time_window.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// True if the scenario has no `stop_at`. Its member of that name is then kNoStopAt.
bool has_derived_end(const Scenario& scenario);

/// True if a fault of links, or a behaviour other than a crash, lasts until the end of the run.
bool has_lasting_disturbance(const Scenario& scenario);

/// The periods of all behaviours, link faults and outages, in the order of their starts.
std::vector<TimeWindow> fault_windows(const Scenario& scenario);

/// The last time that is planned outside the workloads: `heal_at`, the start or end of a fault, a change of members, or
/// work that a protocol creates by itself.
Time last_planned_event(const Scenario& scenario);

/// The last time that is planned, including the workloads.
Time end_of_plan(const Scenario& scenario, const NetworkEstimate& estimate);

/// Returns a length for executions that need a fixed one: `stop_at`, or else the planned time and 10 s to recover.
Duration nominal_stop_at(const Scenario& scenario);

/// Asks for `stop_at` if the scenario has none and its end cannot be derived. Requires an otherwise valid scenario.
void check_derived_end(const Scenario& scenario, const Value& document, Diagnostics& diagnostics);

}  // namespace conclave
