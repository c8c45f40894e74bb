// Built-in components whose names were free in an earlier release. A user's component of that name replaces them.
// Checkers stay available under a second name instead (core/new_checkers.hpp).
#pragma once

#include <string_view>

namespace conclave {

/// Requires a declared component, and the function of its catalog that withdraws it. The names must outlive all runs.
void allow_replacement(std::string_view kind, std::string_view name, void (*withdraw)(std::string_view name));

}  // namespace conclave
