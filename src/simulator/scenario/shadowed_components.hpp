// Tells the user which built-in components of a scenario have yielded their names (core/component_names.hpp).
#pragma once

#include "core/diagnostics.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Requires the resolved scenario, which also names the components that are chosen by default.
void note_shadowed_components(const Scenario& scenario, Diagnostics& diagnostics);

}  // namespace conclave
