// The cases that a checker has examined. Only a case that held and could have failed is evidence for a property.
//
// Most safety checkers stop counting at the first violation. A task that is reported as failed before its deadline is
// excused and gives no evidence, and so is work that expires, or is refused or cancelled in time.
#pragma once

#include <optional>
#include <string_view>

#include "core/checker.hpp"

namespace conclave {

/// A checker gives this kind to a verdict that does not hold because it could not decide the history.
inline constexpr std::string_view kUndecidedHistory = "undecided";

/// A verdict that does not hold is no counterexample if the checker only insists on a case that the run has lacked.
bool has_counterexample(const Verdict& verdict);

/// Returns the checker's own counts, or else those that follow from `judged`. Returns nothing if it does not count.
std::optional<CaseCounts> cases_of(const Verdict& verdict);
void add_cases(CaseCounts& total, const CaseCounts& part);

/// Returns true if more cases are excused or undecided than have held.
bool is_mostly_unjudged(const CaseCounts& cases);

}  // namespace conclave
