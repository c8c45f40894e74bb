// Reports the settings of a scenario that cannot have an effect, from the conditions that options and components
// declare (core/setting_scope.hpp).
//
// A setting that its scenario ignores makes a study compare equal runs, and a separate check for each setting is easily
// forgotten. A condition is a text, so that the loader evaluates it, `explain` prints it, and both C++ and Python can
// state it. The compiler does not check it; tests check that its keys exist, and that each option has an effect or is
// reported.
//
//   - A setting is reported only if it differs from its default, because a recorded scenario lists every default.
//   - An option of another mode is a note, because sweeps change a mode while its options stay in the file. An unread
//     workload or overlay is a warning, because the results then describe another experiment.
//   - A component that declares nothing is assumed to read everything, so it gets no false report.
//
// Errors would reject sound scenarios. Recording which options a run reads does not work, because components copy their
// options when they are constructed.
#pragma once

#include "core/diagnostics.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Warns about a workload or overlay that nothing reads. Adds a note for each other setting that differs from its
/// default while its condition is false. Requires a valid scenario with its resolved form.
void report_unused_settings(const Scenario& scenario, Diagnostics& diagnostics);

}  // namespace conclave
