// Keys that stored run folders and users' files state, but that no longer select anything.
#pragma once

#include "core/diagnostics.hpp"
#include "core/value.hpp"

namespace conclave {

/// Drops `edition` and the removed keys from a scenario. A key that asks for a behaviour which no longer exists is an
/// error that gives the upgrade step. Requires that the components of the scenario's Python files are declared.
void drop_removed_keys(Value& document, Diagnostics& diagnostics);

}  // namespace conclave
