#include "simulator/run/judge/undecided_checks.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "observers/ledgers/starved_owner.hpp"
#include "simulator/run/judge/case_counts.hpp"
#include "simulator/run/judge/fault_origin.hpp"
#include "simulator/run/judge/liveness_bounds.hpp"
#include "simulator/scenario/expectations/owed_service.hpp"
#include "simulator/scenario/expectations/stated_warnings.hpp"

namespace conclave {

namespace {

std::optional<Time> missed_deadline(const Verdict& verdict) {
  const auto found = std::ranges::find(verdict.values, "deadline_ns", &NamedValue::name);
  const auto* deadline_ns = found == verdict.values.end() ? nullptr : std::get_if<std::int64_t>(&found->content);
  return deadline_ns ? std::optional(Time(Duration(*deadline_ns))) : std::nullopt;
}

/// Returns the first kind of work of which most units are open, among those that the check at this position answers
/// for.
std::optional<OpenWork> mostly_open_work(std::size_t check, std::span<const OwedService> owed,
                                         const UndoneWork& undone) {
  for (const WorkCount& work : undone.incomplete) {
    const auto answers = [&](const OwedService& service) {
      return service.check == check && service.has_liveness && (service.kind == work.kind || service.kind.empty());
    };
    if (2 * work.open() > work.offered && std::ranges::any_of(owed, answers))
      return OpenWork{.kind = work.kind, .open = work.open(), .offered = work.offered};
  }
  return std::nullopt;
}

CheckFacts facts_with_end(const CheckResult& check, const RunResult& result) {
  CheckFacts facts = check.facts();
  facts.was_ended_by_agent = std::ranges::count(result.advisories.notes, "ended_by_agent", &Advisory::kind) > 0;
  return facts;
}

}  // namespace

void add_shortened_bounds(const LivenessBounds& bounds, const FinishedRun& run, std::vector<CheckResult>& checks) {
  for (std::size_t i = 0; i < checks.size(); i++) {
    const Verdict& verdict = checks[i].reported();
    const std::optional<Time> missed = missed_deadline(verdict);
    if (!checks[i].violated() || !missed || verdict.kind == kFailedWork) continue;

    const std::optional<ShortenedBound> bound = bounds.shortened_bound(i);
    if (!bound) continue;

    // The violation stands if the work has also missed the whole bound.
    const Time deadline = *missed + (bound->needed - bound->allowed);
    if (verdict.kind != kLateWork && deadline <= run.result.end.at) continue;

    CheckFacts facts = facts_with_end(checks[i], run.result);
    facts.shortened = ShortenedViolation{*bound, std::max(deadline, Time(2 * bound->needed))};
    checks[i] = checks[i].with(std::move(facts));
  }
}

void add_open_work(const FinishedRun& run, const UndoneWork& undone, std::vector<CheckResult>& checks) {
  if (run.result.end.interrupted) return;

  const std::vector<OwedService> owed = owed_services(run.scenario);
  for (std::size_t i = 0; i < checks.size(); i++) {
    const Verdict& verdict = checks[i].reported();
    const CaseCounts cases = cases_of(verdict).value_or(CaseCounts());
    if (cases.undecided == 0) continue;

    // Work that waits for an agent which is down is open too, but the check excuses it.
    CheckFacts facts = facts_with_end(checks[i], run.result);
    if (cases.undecided > cases.excused) facts.open = mostly_open_work(i, owed, undone);
    if (const std::string_view owner = text_named(verdict.values, kStarvedOwner); !facts.open && !owner.empty())
      facts.open = OpenWork{.starved_owner = std::string(owner)};
    if (!facts.open) continue;

    facts.open->is_accepted = has_generated_faults(run.scenario) || states_warning(run.expect, "incomplete_work");
    checks[i] = checks[i].with(std::move(facts));
  }
}

}  // namespace conclave
