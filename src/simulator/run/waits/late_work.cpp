#include "simulator/run/waits/late_work.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "core/groups/group_stack.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "simulator/run/judge/liveness_bounds.hpp"
#include "simulator/run/results/work/work_summary.hpp"
#include "simulator/run/waits/measured_waits.hpp"
#include "simulator/run/waits/waits_json.hpp"
#include "simulator/run/waits/waits_text.hpp"

namespace conclave {

namespace {

/// The latency beyond which a unit is late.
struct LatencyBound {
  Duration latency;
  bool is_deadline;  ///< A check's deadline moves with `heal_at` and with the downtimes of the unit's owner.
  Time offered_from = kStartOfRun;
};
/// The key is the kind of work.
using LatencyBounds = std::map<std::string, LatencyBound>;

std::optional<Duration> bound_of_check(const RunFacts& facts, const FinishedRun& run, const Verdict& verdict,
                                       std::size_t position) {
  const auto stated = std::ranges::find(verdict.values, "within_ns", &NamedValue::name);
  if (stated != verdict.values.end())
    if (const auto* ns = std::get_if<std::int64_t>(&stated->content)) return Duration(*ns);

  const Value options = LivenessBounds(run.scenario, facts.estimate).check(position).options;
  return option_in<Duration>(&options, "within");
}

void add_missed_deadlines(const RunFacts& facts, const RunEvidence& evidence, const RunPaths& paths,
                          LatencyBounds& bounds) {
  for (std::size_t i = 0; i < evidence.run.scenario.checks.size(); i++) {
    const CheckResult& check = evidence.verdicts.checks[i];
    const Verdict& verdict = check.reported();
    if (!check.violated()) continue;
    const std::string_view work = text_named(verdict.values, "work");
    if (work.empty() && verdict.kind != kLateWork && verdict.kind != kUnfinishedWork) continue;

    const std::optional<Duration> within = bound_of_check(facts, evidence.run, verdict, i);
    if (!within || *within <= Duration::zero()) continue;
    for (const KindPaths& kind : paths.kinds())
      if (work.empty() || kind.name == work) bounds.try_emplace(kind.name, LatencyBound{*within, true});
  }
}

/// The paths are `performance.latency_ns.FIGURE`, and the same below a kind of `work_timing` or `over_time`.
void add_missed_expectations(const RunEvidence& evidence, LatencyBounds& bounds) {
  const Measurements& measured = evidence.measurements;
  const auto& steps = evidence.run.scenario.over_time;
  const Time warm_up_end = steps ? Time(steps->after) : kStartOfRun;

  for (const ExpectedValue& expected : evidence.run.expect.values) {
    if (!expected.range || !std::isfinite(expected.range->high)) continue;
    const auto add = [&](const std::string& prefix, const nlohmann::ordered_json& figures, const std::string& kind,
                         Time offered_from) {
      const std::string start = prefix + ".latency_ns.";
      if (!expected.path.starts_with(start) || !figures.contains("latency_ns")) return;
      const std::string figure = expected.path.substr(start.size());
      const nlohmann::ordered_json found = figures.at("latency_ns").value(figure, nlohmann::ordered_json());
      if (figure != "count" && found.is_number() && found.get<double>() > expected.range->high)
        bounds.try_emplace(kind, LatencyBound{Duration(std::llround(expected.range->high)), false, offered_from});
    };

    if (measured.performance.is_object())
      add("performance", measured.performance, measured.performance.value("kind", ""), warm_up_end);
    for (const auto& [kind, figures] : measured.work_timing.items())
      add("work_timing." + kind, figures, kind, kStartOfRun);
    for (const auto& [kind, figures] : measured.over_time.items()) add("over_time." + kind, figures, kind, warm_up_end);
  }
}

bool is_late_unit(const EndedUnit& unit, const LatencyBound& bound, const RunFacts& facts) {
  if (unit.latency() <= bound.latency || unit.offered < bound.offered_from) return false;
  if (!bound.is_deadline || unit.owner == kNobody) return true;

  WorkUnit whole{.owner = unit.owner, .number = unit.number, .offered = unit.offered, .started = unit.offered};
  whole.end(unit.ended, true);
  return unit.ended > work_deadline(whole, bound.latency, facts.heal_at, facts.faults->timeline());
}

}  // namespace

RunCauses late_work_causes(const RunFacts& facts, const RunEvidence& evidence) {
  const MeasuredWaits* waits = evidence.ledger.waits();
  if (!waits || !waits->paths) return {};
  RunPaths& paths = *waits->paths;

  LatencyBounds bounds;
  add_missed_deadlines(facts, evidence, paths, bounds);
  add_missed_expectations(evidence, bounds);

  RunCauses causes;
  for (const KindPaths& kind : paths.kinds()) {
    const auto bound = bounds.find(kind.name);
    if (bound == bounds.end()) continue;
    std::vector<EndedUnit> late;
    std::ranges::copy_if(kind.all_units, std::back_inserter(late),
                         [&](const EndedUnit& unit) { return is_late_unit(unit, bound->second, facts); });
    if (late.empty()) continue;

    const std::string work = kind_in_words(kind.name);
    const std::string subject = late.size() == 1 ? fmt::format("one of the {} was late, and", work)
                                                 : fmt::format("the {} late {}", late.size(), work);
    causes.push_back({subject + " " + waits_clause(waits_value(paths, paths.divide(kind, late))), RunCause::waits});
  }
  return causes;
}

}  // namespace conclave
