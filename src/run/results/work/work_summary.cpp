#include "run/results/work/work_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <string_view>
#include <vector>

#include "core/units.hpp"
#include "run/results/report.hpp"
#include "run/results/work/work_assessment.hpp"

namespace conclave {

namespace {

/// Requires the report's `over_time`.
void warn_of_empty_period(Report& report) {
  const auto measured = [](const nlohmann::ordered_json& series) { return !series.at("done_per_s").is_null(); };
  const auto& steps = report.scenario.over_time;
  if (!steps || steps->after == Duration::zero() || report.over_time.empty()) return;
  if (std::any_of(report.over_time.begin(), report.over_time.end(), measured)) return;
  report.warnings.push_back({"empty_period",
                             fmt::format("`over_time` has no rates: all work had ended by `after` ({}); lower it, or "
                                         "lengthen the workload",
                                         text(steps->after)),
                             {{"after_ns", steps->after}}});
}

/// An outcome does not know the checks. Its finding of a violation is a warning unless one of them has examined it.
void add_outcome_note(Advisory note, Report& report) {
  if (note.kind != "unchecked_violation") return report.notes.push_back(std::move(note));

  const auto named = std::ranges::find(note.values, "checks", &NamedValue::name);
  const auto* names = named == note.values.end() ? nullptr : std::get_if<std::vector<std::string>>(&named->content);
  const auto examines = [names](const CheckResult& check) {
    const PropertyKind property = traits_of(CheckerKind::kName, check.name).checker.property;
    return (names && std::ranges::count(*names, check.name) > 0) ||
           (check.violated() && property != PropertyKind::liveness);
  };
  if (std::ranges::none_of(report.checks, examines)) report.warnings.push_back(std::move(note));
}

}  // namespace

UndoneWork summarise_work(const WorkLedger& ledger, std::span<const Outcome* const> outcomes,
                          std::span<const WorkAssessment> instances, Report& report) {
  const RunEnd& end = report.result.end;
  WorkAssessment work = assess_work(ledger, outcomes, end, report, [&] { return report.bottleneck(); });
  add_instance_findings(instances, work);
  report.work = std::move(work.counts);
  report.work_timing = std::move(work.timing);

  std::set<std::string_view> bottlenecks;  // Kinds with the same bottleneck share the note of the first.
  for (const Advisory& note : work.saturated)
    if (bottlenecks.insert(text_named(note.values, "bottleneck")).second) report.notes.push_back(note);
  for (const Outcome* outcome : outcomes)
    for (Advisory& note : outcome->notes(end)) add_outcome_note(std::move(note), report);

  if (end.interrupted) return {};
  warn_of_empty_period(report);

  report.warnings.insert(report.warnings.end(), work.incomplete.begin(), work.incomplete.end());
  return {.is_incomplete = !work.incomplete.empty(), .is_overdue = work.has_overdue};
}

nlohmann::ordered_json work_value(std::span<const WorkCount> work) {
  auto value = nlohmann::ordered_json::object();
  for (const WorkCount& count : work) {
    nlohmann::ordered_json& own = value[count.kind] = {
        {"offered", count.offered}, {"completed", count.completed}, {"failed", count.failed}, {"open", count.open()}};
    if (count.not_counted > 0) own["not_counted"] = count.not_counted;
    if (count.excused > 0) own["excused"] = count.excused;
    if (count.stopped() == 0) continue;
    own["cancelled"] = count.cancelled;
    own["expired"] = count.expired;
    own["refused"] = count.refused;
  }
  return value;
}

std::string kind_in_words(std::string kind) {
  std::replace(kind.begin(), kind.end(), '_', ' ');
  return kind;
}

}  // namespace conclave
