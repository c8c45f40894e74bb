#include "run/judge/strict_check.hpp"

#include <fmt/format.h>

#include "core/text/wording.hpp"
#include "run/results/report.hpp"
#include "scenario/expectations/expect_advice.hpp"
#include "scenario/expectations/stated_warnings.hpp"

namespace conclave {

namespace {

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
  std::vector<Advisory> unstated = report.result.warnings;
  unstated.insert(unstated.end(), report.warnings.begin(), report.warnings.end());
  const std::size_t stated =
      std::erase_if(unstated, [&](const Advisory& warning) { return states_warning(report.expect, warning.kind); });
  if (unstated.empty()) {
    const std::string detail = stated == 0 ? "no warnings" : counted(stated, "expected warning") + ", and no others";
    report.checks.push_back({std::string(kStrictCheck), {.detail = detail, .judged = 1}});
    return;
  }

  if (report.passed()) report.notes.push_back(unstated_warnings_note(report));
  const std::string count = unstated.size() == 1 ? "1 warning" : fmt::format("{} warnings, the first", unstated.size());
  report.checks.push_back({std::string(kStrictCheck),
                           {.holds = false,
                            .detail = fmt::format("{}: {}", count, unstated.front().text),
                            .judged = 1,
                            .kind = "warnings",
                            .values = {{"warnings", unstated.size()}, {"first", unstated.front().kind}}}});
}

}  // namespace conclave
