#include "simulator/run/judge/strict_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/text/wording.hpp"
#include "simulator/run/results/report.hpp"
#include "simulator/scenario/expectations/expect_advice.hpp"
#include "simulator/scenario/expectations/stated_warnings.hpp"

namespace conclave {

namespace {

std::string warning_count_text(std::uint64_t count) {
  return count == 1 ? "1 warning" : fmt::format("{} warnings, the first", count);
}

Advisory unstated_warnings_note(const Report& report) {
  std::vector<std::vector<std::string>> runs(1);
  for (const Advisory& warning : report.all_warnings()) runs.front().push_back(warning.kind);
  if (!report.scenario.drawn.empty()) {  // the line must also fit the run without sampled faults
    runs.push_back(report.expect.warnings.value_or(std::vector<std::string>()));
    std::erase_if(runs.back(), [](const std::string& entry) { return entry.starts_with(kOptionalWarning); });
  }

  const std::vector<std::string> entries = warnings_to_state(report.expect, runs);
  ExpectAdvice advice(report.scenario.resolved);
  advice.set_warnings(entries);
  return {kUnstatedWarnings, "a warning fails `strict`; " + advice.text(), {{"warnings", entries}}};
}

}  // namespace

void add_strict_check(Report& report) {
  std::vector<Advisory> unstated = report.result.advisories.warnings;
  for (Advisory& warning : report.warnings()) unstated.push_back(std::move(warning));
  const std::size_t stated =
      std::erase_if(unstated, [&](const Advisory& warning) { return states_warning(report.expect, warning.kind); });
  if (unstated.empty()) {
    const std::string detail = stated == 0 ? "no warnings" : counted(stated, "expected warning") + ", and no others";
    report.verdicts.checks.push_back({std::string(kStrictCheck), {.detail = detail, .judged = 1}});
    return;
  }

  if (report.passed()) report.amendments.notes.push_back(unstated_warnings_note(report));

  report.verdicts.checks.push_back(
      {std::string(kStrictCheck),
       {.holds = false,
        .detail = fmt::format("{}: {}", warning_count_text(unstated.size()), unstated.front().text),
        .judged = 1,
        .kind = "warnings",
        .values = {{"warnings", unstated.size()}, {"first", unstated.front().kind}}}});
}

std::string strict_reference(const Verdict& verdict) {
  const std::string_view first = text_named(verdict.values, "first");
  const auto named = std::ranges::find(verdict.values, "warnings", &NamedValue::name);
  const auto* count = named == verdict.values.end() ? nullptr : std::get_if<std::uint64_t>(&named->content);
  if (!count || first.empty()) return {};
  return fmt::format("{}: `{}`, see below", warning_count_text(*count), first);
}

}  // namespace conclave
