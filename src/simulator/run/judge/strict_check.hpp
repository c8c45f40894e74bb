// Warnings that a scenario does not state fail as a check, so that every command that lists failed checks reports them.
// Under `strict` all of them do. Otherwise those of scenario/expectations/failing_warnings.hpp do, as `no_mistakes`.
#pragma once

#include <string>
#include <string_view>

namespace conclave {

struct Report;
struct Verdict;

inline constexpr std::string_view kStrictCheck = "strict";
/// The kind of the note that says how to accept the warnings.
inline constexpr std::string_view kUnstatedWarnings = "unstated_warnings";

/// True for the two checks that report warnings. `expect.warnings` accepts their failures.
bool is_warning_check(std::string_view name);

/// Adds `strict` if the scenario asks for it, and otherwise `no_mistakes` if that fails.
void add_warning_check(Report& report);

/// Returns the failed check's text with the kind of the first warning in place of its text, for a summary that shows
/// the warnings below. It is empty for any other verdict.
std::string strict_reference(const Verdict& verdict);

}  // namespace conclave
