#include "simulator/run/judge/evidence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "core/assert.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/cancellations.hpp"

namespace conclave {

namespace {

/// A checker that counts only completed cases can find one with a count of 0, and then names its subject.
bool has_counterexample(const Verdict& verdict) {
  return !verdict.holds && (verdict.judged != 0 || !verdict.subject.agents.empty() || !verdict.subject.events.empty());
}

}  // namespace

Evidence evidence_of(const Verdict& verdict) {
  if (has_counterexample(verdict)) return Evidence::counterexample;
  if (verdict.cases && verdict.cases->unserved_since != kNever) return Evidence::service_stopped;
  if (verdict.holds && verdict.holds_without_cases) return Evidence::sufficient;
  if (std::ranges::count(verdict.values, kAllCancelled, &NamedValue::name) > 0) return Evidence::all_cancelled;
  if (verdict.judged == 0) return Evidence::nothing;
  return verdict.cases && verdict.cases->held == 0 ? Evidence::inconclusive : Evidence::sufficient;
}

std::optional<CaseCounts> cases_of(const Verdict& verdict) {
  if (!verdict.cases && !verdict.judged) return std::nullopt;
  const std::uint64_t judged = verdict.judged.value_or(0);
  if (verdict.kind == "undecided") return verdict.cases.value_or(CaseCounts{.undecided = judged});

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

std::string unjudged_cases_text(const Verdict& verdict) {
  const CaseCounts cases = verdict.cases.value_or(CaseCounts());
  if (cases.excused + cases.undecided == 0) return {};
  std::string words = cases.held == 0 ? "no case checked" : counted(cases.held, "case") + " checked";
  if (cases.excused > 0) words += fmt::format(", {} skipped (the check does not apply to them)", cases.excused);
  if (cases.undecided > 0) words += fmt::format(", {} undecided at the end", cases.undecided);
  return words;
}

bool is_mostly_unjudged(const Verdict& verdict) {
  return verdict.cases && verdict.cases->excused + verdict.cases->undecided > verdict.cases->held;
}

std::string service_stop_text(const CaseCounts& cases, Time stop_at) {
  CONCLAVE_ASSERT(cases.unserved_since != kNever);
  std::string words = fmt::format("no waiting work has completed since {:g} s", seconds(cases.unserved_since));
  if (cases.decided_at >= stop_at)
    words += fmt::format("; `stop_at: {}s` would decide the check",
                         (cases.decided_at - kStartOfRun) / std::chrono::seconds(1) + 1);
  else if (cases.decided_at > kStartOfRun)
    words += fmt::format("; the run ended before the deadline of {:g} s", seconds(cases.decided_at));
  return words;
}

}  // namespace conclave
