#include "simulator/run/judge/undecided_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>

#include "core/units.hpp"
#include "observers/ledgers/starved_owner.hpp"
#include "simulator/run/judge/fault_origin.hpp"
#include "simulator/run/judge/liveness_bounds.hpp"
#include "simulator/run/results/work/work_summary.hpp"
#include "simulator/scenario/expectations/owed_service.hpp"
#include "simulator/scenario/expectations/stated_warnings.hpp"

namespace conclave {

namespace {

constexpr const char* kIncompleteWork = "incomplete_work";

template <class Number>
std::optional<Number> number_named(const NamedValues& values, std::string_view name) {
  const auto found = std::ranges::find(values, name, &NamedValue::name);
  const Number* number = found == values.end() ? nullptr : std::get_if<Number>(&found->content);
  return number ? std::optional(*number) : std::nullopt;
}

/// No `stop_at` lengthens a run that an agent has ended.
std::string deciding_end_text(Time deadline, const RunResult& result) {
  if (std::ranges::count(result.advisories.notes, "ended_by_agent", &Advisory::kind) > 0)
    return fmt::format("an agent ended the run before the deadline of {}", rounded(deadline - kStartOfRun));
  return fmt::format("`stop_at: {}s` would decide the check", (deadline - kStartOfRun) / std::chrono::seconds(1) + 1);
}

void mark_untested(CheckResult& check, std::string detail, bool is_accepted) {
  check.vacuity = is_accepted ? Vacuity::expected : Vacuity::failed;
  check.verdict.holds = is_accepted;
  check.verdict.detail = std::move(detail);
  check.verdict.judged = 0;
  check.verdict.subject = {};
  check.verdict.kind.clear();
}

/// Describes the kind of work of which most units are open, among those that this check answers for. The text is empty
/// if there is none.
std::string mostly_open_work(std::size_t check, std::span<const OwedService> owed, const Advisories& findings) {
  for (const Advisory& warning : findings.warnings) {
    if (warning.kind != kIncompleteWork) continue;
    const std::string_view kind = text_named(warning.values, "work");
    const std::uint64_t open = number_named<std::uint64_t>(warning.values, "open").value_or(0);
    const std::uint64_t offered = number_named<std::uint64_t>(warning.values, "offered").value_or(0);

    const auto answers = [&](const OwedService& service) {
      return service.check == check && service.has_liveness && (service.kind == kind || service.kind.empty());
    };
    if (2 * open > offered && std::ranges::any_of(owed, answers))
      return fmt::format("{} of {} {} were still open at the end", open, offered, kind_in_words(std::string(kind)));
  }
  return {};
}

}  // namespace

void withdraw_shortened_bounds(const LivenessBounds& bounds, const FinishedRun& run, std::vector<CheckResult>& checks) {
  for (std::size_t i = 0; i < checks.size(); i++) {
    Verdict& verdict = checks[i].verdict;
    const auto deadline_ns = number_named<std::int64_t>(verdict.values, "deadline_ns");
    if (!checks[i].violated() || !deadline_ns || verdict.kind == kFailedWork) continue;

    const std::optional<ShortenedBound> bound = bounds.shortened_bound(i);
    if (!bound) continue;

    // The violation stands if the work has also missed the whole bound.
    const Time deadline = Time(Duration(*deadline_ns)) + (bound->needed - bound->allowed);
    if (verdict.kind != kLateWork && deadline <= run.result.end.at) continue;

    verdict.values = {{"allowed_ns", bound->allowed}, {"needed_ns", bound->needed}};
    if (verdict.cases) verdict.cases->undecided += std::exchange(verdict.cases->violated, 0);
    mark_untested(checks[i],
                  fmt::format("work missed a bound that `stop_at` has shortened from {} to {}; {}",
                              rounded(bound->needed), rounded(bound->allowed),
                              deciding_end_text(std::max(deadline, Time(2 * bound->needed)), run.result)),
                  contains(run.scenario.expected_to_pass, checks[i].name));
  }
}

void withdraw_unjudged_passes(const FinishedRun& run, const Measurements& measurements, Verdicts& verdicts) {
  if (run.result.end.interrupted || has_generated_faults(run.scenario)) return;
  if (states_warning(run.expect, kIncompleteWork)) return;

  const std::vector<OwedService> owed = owed_services(run.scenario);
  for (std::size_t i = 0; i < verdicts.checks.size(); i++) {
    CheckResult& check = verdicts.checks[i];
    const CaseCounts cases = check.verdict.cases.value_or(CaseCounts());
    if (check.vacuity != Vacuity::none || !check.verdict.holds || cases.undecided == 0) continue;
    if (contains(run.scenario.expected_to_pass, check.name)) continue;

    // Work that waits for an agent which is down is open too, but the check excuses it.
    std::string finding = cases.undecided > cases.excused ? mostly_open_work(i, owed, measurements.advisories) : "";
    if (const std::string_view owner = text_named(check.verdict.values, kStarvedOwner);
        finding.empty() && !owner.empty())
      finding = fmt::format("{} waited in vain until the end, while others were served", owner);
    if (finding.empty()) continue;

    check.verdict.values.emplace_back(kUnjudgedWork, cases.undecided);
    if (cases.decided_at > run.result.end.at) finding += "; " + deciding_end_text(cases.decided_at, run.result);
    mark_untested(check, std::move(finding), false);
  }
}

}  // namespace conclave
