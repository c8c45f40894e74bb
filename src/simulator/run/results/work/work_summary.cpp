#include "simulator/run/results/work/work_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <string_view>
#include <vector>

#include "core/units.hpp"
#include "simulator/run/results/phases/run_evidence.hpp"
#include "simulator/run/results/work/work_assessment.hpp"
#include "simulator/scenario/expectations/known_results.hpp"

namespace conclave {

namespace {

void warn_of_empty_period(const Scenario& scenario, const nlohmann::ordered_json& over_time, Advisories& advisories) {
  const auto measured = [](const nlohmann::ordered_json& series) { return !series.at("done_per_s").is_null(); };
  const auto& steps = scenario.over_time;
  if (!steps || steps->after == Duration::zero() || over_time.empty()) return;
  if (std::any_of(over_time.begin(), over_time.end(), measured)) return;
  advisories.warnings.push_back(
      {"empty_period",
       fmt::format("`over_time` has no rates: all work had ended by `after` ({}); lower it, or "
                   "lengthen the workload",
                   text(steps->after)),
       {{"after_ns", steps->after}}});
}

/// True if a check has examined the violation that an outcome has found.
bool is_examined(const Advisory& note, const Verdicts& verdicts) {
  const auto named = std::ranges::find(note.values, "checks", &NamedValue::name);
  const auto* names = named == note.values.end() ? nullptr : std::get_if<std::vector<std::string>>(&named->content);
  const auto examines = [names](const CheckResult& check) {
    const PropertyKind property = traits_of(CheckerKind::kName, check.name()).checker.property;
    return (names && std::ranges::count(*names, check.name()) > 0) ||
           (check.violated() && property != PropertyKind::liveness);
  };
  return std::ranges::any_of(verdicts.checks, examines);
}

}  // namespace

std::vector<Advisory> notes_of_outcomes(std::span<const Outcome* const> outcomes, const RunEnd& end,
                                        const Verdicts& verdicts, Advisories& advisories) {
  std::vector<Advisory> notes;
  for (const Outcome* outcome : outcomes)
    for (Advisory& note : outcome->notes(end)) {
      if (note.kind != "unchecked_violation") {
        notes.push_back(std::move(note));
      } else if (!is_examined(note, verdicts)) {
        advisories.warnings.push_back(std::move(note));
      }
    }
  return notes;
}

UndoneWork summarise_work(const WorkAssessment& work, const FinishedRun& run, const nlohmann::ordered_json& over_time,
                          Advisories& advisories) {
  // Kinds with the same bottleneck share one note, which is that of the measured kind if it is among them.
  const std::vector<std::string> measured = measured_kinds(run.scenario);
  std::vector<Advisory> saturated = work.saturated;
  std::stable_partition(saturated.begin(), saturated.end(), [&](const Advisory& note) {
    return std::ranges::count(measured, text_named(note.values, "work")) > 0;
  });
  std::set<std::string_view> bottlenecks;
  for (const Advisory& note : saturated)
    if (bottlenecks.insert(text_named(note.values, "bottleneck")).second) advisories.notes.push_back(note);

  if (run.result.end.interrupted) return {};
  warn_of_empty_period(run.scenario, over_time, advisories);

  advisories.warnings.insert(advisories.warnings.end(), work.incomplete.begin(), work.incomplete.end());
  return {.incomplete = work.incomplete_counts, .is_overdue = work.has_overdue, .saturated = work.saturated_kinds};
}

nlohmann::ordered_json work_value(std::span<const WorkCount> work) {
  auto value = nlohmann::ordered_json::object();
  for (const WorkCount& count : work)
    value[count.kind] = {
        {"offered", count.offered},     {"completed", count.completed},     {"failed", count.failed},
        {"open", count.open()},         {"not_counted", count.not_counted}, {"excused", count.excused},
        {"cancelled", count.cancelled}, {"expired", count.expired},         {"refused", count.refused}};
  return value;
}

std::string kind_in_words(std::string kind) {
  std::replace(kind.begin(), kind.end(), '_', ' ');
  return kind;
}

}  // namespace conclave
