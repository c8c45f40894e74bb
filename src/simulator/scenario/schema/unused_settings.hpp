// Reports the settings of a scenario that cannot have an effect, from the conditions that options and components
// declare (core/setting_scope.hpp).
#pragma once

#include "core/diagnostics.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Warns about a workload or overlay that nothing reads. Adds a note for each other setting that differs from its
/// default while its condition is false. Requires a valid scenario with its resolved form.
void report_unused_settings(const Scenario& scenario, Diagnostics& diagnostics);

}  // namespace conclave
