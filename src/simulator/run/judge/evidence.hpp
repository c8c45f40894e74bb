// What a checker's counts show. Only a case that held and could have failed is evidence for a property.
//
// Most safety checkers stop counting at the first violation. A task that is reported as failed before its deadline is
// excused and gives no evidence, and so is work that expires, or is refused or cancelled in time. A violation takes
// precedence over a stopped service, and that over an absent family and any other lack of evidence.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/checker.hpp"

namespace conclave {

/// The values are ordered from best to worst.
enum class Evidence : std::uint8_t {
  sufficient,
  all_cancelled,    ///< the owners cancelled all work, and the system was working until then
  inconclusive,     ///< the checker examined something, but nothing that could have failed
  nothing,          ///< it had nothing to examine
  service_stopped,  ///< the system has stopped serving, and no bound has passed yet
  counterexample,
};

Evidence evidence_of(const Verdict& verdict);

/// Returns the checker's own counts, or else those that follow from `judged`. Returns nothing if it does not count.
std::optional<CaseCounts> cases_of(const Verdict& verdict);
void add_cases(CaseCounts& total, const CaseCounts& part);

/// Returns a text such as "12 cases checked, 2 undecided at the end". It is empty if no case is excused or undecided.
std::string unjudged_cases_text(const Verdict& verdict);
/// True if more cases are excused or undecided than have held.
bool is_mostly_unjudged(const Verdict& verdict);
/// Says since when the system has not served, and what would decide the check. Requires `cases.unserved_since`.
std::string service_stop_text(const CaseCounts& cases, Time stop_at);

}  // namespace conclave
