// `strict`: the warnings that a scenario does not state fail as a check, so that every command that lists failed checks
// reports them.
#pragma once

#include <string_view>

namespace conclave {

struct Report;

inline constexpr std::string_view kStrictCheck = "strict";
/// The kind of the note that says how to accept the warnings.
inline constexpr std::string_view kUnstatedWarnings = "unstated_warnings";

/// Adds the check, whose only case is the run. Requires the report's warnings and `expect`.
void add_strict_check(Report& report);

}  // namespace conclave
