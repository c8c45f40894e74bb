#include "simulator/run/judge/case_counts.hpp"

#include <cstdint>

namespace conclave {

bool has_counterexample(const Verdict& verdict) {
  // A checker that counts only completed cases can find one with a count of 0, and then names its subject.
  return !verdict.holds && (verdict.judged != 0 || !verdict.subject.agents.empty() || !verdict.subject.events.empty());
}

std::optional<CaseCounts> cases_of(const Verdict& verdict) {
  if (!verdict.cases && !verdict.judged) return std::nullopt;
  const std::uint64_t judged = verdict.judged.value_or(0);
  if (verdict.kind == kUndecidedHistory) return verdict.cases.value_or(CaseCounts{.undecided = judged});

  CaseCounts cases = verdict.cases.value_or(CaseCounts{.held = judged});
  if (cases.violated == 0 && has_counterexample(verdict)) {  // Most checkers keep only the first violation.
    cases.violated = 1;
    if (cases.held > 0) cases.held--;
  }
  return cases;
}

void add_cases(CaseCounts& total, const CaseCounts& part) {
  total.held += part.held;
  total.violated += part.violated;
  total.excused += part.excused;
  total.undecided += part.undecided;
}

bool is_mostly_unjudged(const CaseCounts& cases) {
  return cases.excused + cases.undecided > cases.held;
}

}  // namespace conclave
