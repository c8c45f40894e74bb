#include "simulator/run/judge/strict_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "simulator/run/results/report.hpp"
#include "simulator/scenario/expectations/expect_advice.hpp"
#include "simulator/scenario/expectations/failing_warnings.hpp"
#include "simulator/scenario/expectations/stated_warnings.hpp"

namespace conclave {

namespace {

bool is_undecided_for_open_work(const CheckResult& check) {
  return check.ruling().finding() == CheckFinding::work_open;
}

/// Returns true for an untested check that its author may have meant to accept: `expect` names it as `pass`, or it is
/// the user's own and has had no case in a run that did something.
bool may_be_meant_as_untested(const CheckResult& check) {
  if (check.state() != CheckState::vacuous || check.facts().missing_work) return false;
  const ComponentInfo* checker = find_component(CheckerKind::kName, check.name());
  const bool is_users = checker && !checker->built_in && check.ruling().finding() == CheckFinding::nothing;
  return check.terms().needs_evidence || is_users;
}

/// Gives the line of `expect` that accepts the run.
Advisory unstated_warnings_note(const Report& report, std::string_view reason) {
  std::vector<std::vector<std::string>> runs(1);
  for (const Advisory& warning : report.all_warnings()) runs.front().push_back(warning.kind);
  if (!report.scenario.drawn.empty()) {  // the line must also fit the run without sampled faults
    runs.push_back(report.expect.warnings.value_or(std::vector<std::string>()));
    std::erase_if(runs.back(), [](const std::string& entry) { return entry.starts_with(kOptionalWarning); });
  }

  const std::vector<std::string> entries = warnings_to_state(report.expect, runs);
  ExpectAdvice advice(report.scenario.resolved);
  if (!entries.empty()) advice.set_warnings(entries);

  // The warning about open work accepts an undecided check too, but a single starved agent need not cause it.
  std::vector<std::string> undecided;
  for (const CheckResult& check : report.verdicts.checks)
    if (is_undecided_for_open_work(check) ? !check.passes() && !contains(runs.front(), "incomplete_work")
                                          : may_be_meant_as_untested(check))
      undecided.push_back(check.name());
  if (!undecided.empty()) advice.set_checks({}, undecided);

  return {kUnstatedWarnings, fmt::format("{}; {}", reason, advice.text()), {{"warnings", entries}}};
}

/// Warnings that only say that the run has tested too little are no case, so they give no counterexample.
Verdict failure_on_warnings(const std::vector<Advisory>& warnings, bool is_case = true) {
  return {.holds = false,
          .detail = fmt::format("{}{}: {}", counted(warnings.size(), "warning"),
                                warnings.size() > 1 ? ", the first" : "", warnings.front().text),
          .judged = is_case ? 1U : 0U,
          .kind = "warnings",
          .values = {{"warnings", warnings.size()}, {"first", warnings.front().kind}}};
}

CheckResult strict_result(const std::vector<Advisory>& unstated, std::size_t stated) {
  if (!unstated.empty()) return {std::string(kStrictCheck), failure_on_warnings(unstated)};
  const std::string detail = stated == 0 ? "no warnings" : counted(stated, "expected warning") + ", and no others";
  return {std::string(kStrictCheck), {.detail = detail, .judged = 1}};
}

/// Another failure can explain why a task waits or a fault has met nothing, so it takes precedence.
std::optional<CheckResult> mistake_result(std::vector<Advisory> unstated, const Report& report) {
  if (report.result.end.interrupted || std::ranges::any_of(report.verdicts.checks, &CheckResult::violated))
    return std::nullopt;

  WarningEffect worst = WarningEffect::none;
  for (const Advisory& warning : unstated) worst = std::max(worst, effect_of_warning(warning));
  if (worst == WarningEffect::none || (worst == WarningEffect::untested && !report.passed())) return std::nullopt;

  std::erase_if(unstated, [worst](const Advisory& warning) { return effect_of_warning(warning) != worst; });
  return CheckResult(std::string(kMistakeCheck), failure_on_warnings(unstated, worst != WarningEffect::untested));
}

}  // namespace

bool is_warning_check(std::string_view name) {
  return name == kStrictCheck || name == kMistakeCheck;
}

void add_warning_check(Report& report) {
  std::vector<Advisory> unstated = report.result.advisories.warnings;
  for (Advisory& warning : report.warnings()) unstated.push_back(std::move(warning));
  const std::size_t stated =
      std::erase_if(unstated, [&](const Advisory& warning) { return states_warning(report.expect, warning.kind); });

  std::vector<CheckResult>& checks = report.verdicts.checks;
  if (report.scenario.strict) {
    checks.push_back(strict_result(unstated, stated));
  } else if (std::optional<CheckResult> result = mistake_result(unstated, report)) {
    checks.push_back(std::move(*result));
  }

  const auto is_acceptable = [](const CheckResult& check) {
    return check.passes() || is_warning_check(check.name()) || is_undecided_for_open_work(check) ||
           may_be_meant_as_untested(check);
  };
  if (report.passed() || !std::ranges::all_of(checks, is_acceptable)) return;

  const bool fails_strict = report.scenario.strict && !unstated.empty();
  report.amendments.notes.push_back(
      unstated_warnings_note(report, fails_strict ? "a warning fails `strict`" : "`expect` can accept this failure"));
}

std::string strict_reference(const Verdict& verdict) {
  const std::string_view first = text_named(verdict.values, "first");
  const auto named = std::ranges::find(verdict.values, "warnings", &NamedValue::name);
  const auto* count = named == verdict.values.end() ? nullptr : std::get_if<std::uint64_t>(&named->content);
  if (!count || first.empty()) return {};
  return fmt::format("see the warning `{}` below{}", first, *count > 1 ? fmt::format(", and {} more", *count - 1) : "");
}

}  // namespace conclave
