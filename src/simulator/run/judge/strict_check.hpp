// `strict`: the warnings that a scenario does not state fail as a check, so that every command that lists failed checks
// reports them.
#pragma once

#include <string>
#include <string_view>

namespace conclave {

struct Report;
struct Verdict;

inline constexpr std::string_view kStrictCheck = "strict";
/// The kind of the note that says how to accept the warnings.
inline constexpr std::string_view kUnstatedWarnings = "unstated_warnings";

/// Adds the check, whose only case is the run.
void add_strict_check(Report& report);

/// Returns the failed check's text with the kind of the first warning in place of its text, for a summary that shows
/// the warnings below. It is empty for any other verdict.
std::string strict_reference(const Verdict& verdict);

}  // namespace conclave
