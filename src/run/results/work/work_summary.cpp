#include "run/results/work/work_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <string_view>
#include <vector>

#include "core/text/join_text.hpp"
#include "core/units.hpp"
#include "observe/dissemination_causes.hpp"
#include "observe/served_work.hpp"
#include "run/judge/fault_log.hpp"
#include "run/results/report.hpp"
#include "run/results/usage/tcp_summary.hpp"
#include "run/results/work/work_assessment.hpp"
#include "scenario/planned_times.hpp"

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

/// Names the busiest saturated resource. A busy CPU explains only work that is `late`.
void add_saturation(const Report& report, const WorkResources& resources, const FaultLog& faults, bool late,
                    std::vector<std::string>& causes) {
  const Metrics& metrics = report.result.metrics;
  const auto handles = [](const GroupSection& group) { return group.handling > Duration::zero(); };
  const Scenario& scenario = report.scenario;
  const bool costs = std::any_of(scenario.groups.begin(), scenario.groups.end(), handles) ||
                     scenario.crypto.sign + scenario.crypto.verify > Duration::zero();
  const std::string_view handling = !faults.any_slow() ? "`handling`, `crypto`"
                                    : costs            ? "`behaviour: slow`, `handling`, `crypto`"
                                                       : "`behaviour: slow`";
  using Kind = ResourceUse::Kind;
  const ResourceUse most = busiest_resource(metrics, {}, [&](const ResourceUse& use) {
    return (late || use.kind != Kind::cpu) && use.is_saturated_at_times(metrics.period);
  });
  if (most.utilisation == 0) return;
  const bool has_own_speeds =
      std::ranges::any_of(scenario.groups, [](const GroupSection& group) { return group.host_speed != nullptr; });
  const std::string_view computing = has_own_speeds ? "`host_speed`, `cores`" : "`speed`, `cores`";
  const std::string_view options = most.kind == Kind::handling ? handling
                                   : most.kind == Kind::cpu    ? computing
                                                               : "`bandwidth`";
  // It usually explains the outcomes' causes, so it belongs among the three that the short summary shows.
  causes.insert(late && !causes.empty() ? causes.begin() + 1 : causes.end(),
                fmt::format("{} was saturated{}, busy for {:.0f}% of the run ({})", resources.named(most).name,
                            most.is_saturated() ? "" : " at times", most.utilisation * 100, options));
}

/// A disk that explains the failure comes first, because queues and elections are then its consequences.
void add_disk_causes(const DiskUse& disk, std::span<const CheckResult> checks, bool open,
                     std::vector<std::string>& causes) {
  bool late = open, unsafe = false, write_lost = false;
  for (const CheckResult& check : checks) {
    if (check.verdict.holds) continue;
    const PropertyKind property = traits_of(CheckerKind::kName, check.name).checker.property;
    (property == PropertyKind::liveness ? late : unsafe) = true;
    write_lost = write_lost || property == PropertyKind::durability;
  }
  const std::vector<std::string> delays = disk.causes(late);
  causes.insert(late && disk.dominates_latency() ? causes.begin() : causes.end(), delays.begin(), delays.end());
  if (unsafe && disk.writes_lost > 0)
    causes.insert(write_lost || !disk.unsafe_fsync.empty() ? causes.begin() : causes.end(), disk.loss_cause());
}

/// For the kinds of work that no family's outcome explains.
std::vector<std::string> losses_in_downtime(const WorkLedger& ledger) {
  std::vector<std::string> causes;
  for (const WorkLedger::Entry& entry : ledger.entries()) {
    if (entry.account->kind().role != WorkRole::workload || !is_marked_by_work_events(entry.name)) continue;
    std::uint64_t lost = entry.count.failed;  // less those that the protocol itself has ended
    entry.account->each_listed(ledger.end(), [&](const WorkUnit& unit) {
      if (unit.state == WorkState::failed) lost -= unit.count;
    });
    if (lost > 0)
      causes.push_back(fmt::format("{} of {} {} were lost because their agent was down or lost its state", lost,
                                   entry.count.offered, kind_in_words(entry.name)));
  }
  return causes;
}

void add_drops(const Metrics& metrics, std::vector<std::string>& causes) {
  static constexpr std::string_view kReasons[kDropReasons] = {
      "at a host that was off", "on a link that was off", "by loss",
      "by a partition",         "as undecodable",         "out of range"};
  std::vector<std::string> parts;
  for (std::size_t reason = 0; reason < metrics.messages_dropped.size(); reason++)
    if (const std::uint64_t count = metrics.messages_dropped[reason]; count > 0)
      parts.push_back(count == metrics.dropped() ? std::string(kReasons[reason])
                                                 : fmt::format("{} {}", count, kReasons[reason]));
  if (!parts.empty())
    causes.push_back(fmt::format("{} of {} messages were dropped{} {}", metrics.dropped(),
                                 metrics.messages_sent + metrics.messages_duplicated, parts.size() > 1 ? ":" : "",
                                 join_text(parts, ", ")));
}

/// A cause ends with the options that concern it, and outcomes do not know whether the scenario has a `stop_at`. One
/// that names nothing else only describes the end of the run, so it comes last.
void remove_stop_at(std::vector<std::string>& causes) {
  constexpr std::string_view kAlone = " (`stop_at`)", kLast = ", `stop_at`)";
  std::stable_partition(causes.begin(), causes.end(),
                        [&](const std::string& cause) { return !cause.ends_with(kAlone); });
  for (std::string& cause : causes) {
    if (cause.ends_with(kAlone)) cause.resize(cause.size() - kAlone.size());
    if (cause.ends_with(kLast)) cause.replace(cause.size() - kLast.size(), kLast.size(), ")");
  }
}

/// The defaults of a dissemination layer are derived to reach every peer. So missed peers point to the options that the
/// scenario gives it, or else to the layer itself.
std::string dissemination_settings(const Scenario& scenario) {
  std::set<std::string> names;
  for (const GroupSection& group : scenario.groups)
    for (const auto& layer : group.layers) {
      if (traits_of(LayerKind::kName, layer.name).stack.role != StackRole::dissemination) continue;
      if (!layer.written || layer.written->entries.empty())
        names.emplace(layer.name);
      else
        for (const Value::Entry& option : layer.written->entries) names.insert(option.key);
    }
  if (names.empty()) names.emplace("stack");
  if (scenario.roster.overlays()) names.emplace("overlay");
  return fmt::format("`{}`", join_text(names, "`, `"));
}

std::vector<std::string> causes_of_outcome(const Outcome& outcome, const Report& report) {
  const auto* spreading = dynamic_cast<const DisseminationCauses*>(&outcome);
  const RunEnd& end = report.result.end;
  return spreading ? spreading->causes_with(end, dissemination_settings(report.scenario)) : outcome.causes(end);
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

void summarise_work(const WorkLedger& ledger, std::span<const Outcome* const> outcomes,
                    std::span<const WorkAssessment> instances, const FaultLog& faults, Report& report) {
  const RunEnd& end = report.result.end;
  WorkAssessment work = assess_work(ledger, outcomes, end, report, [&] { return report.bottleneck(); });
  add_instance_findings(instances, work);
  report.work = std::move(work.counts);
  report.work_timing = std::move(work.timing);
  std::set<std::string_view> bottlenecks;  // kinds with the same one share the note of the first
  for (const Advisory& note : work.saturated)
    if (bottlenecks.insert(text_named(note.values, "bottleneck")).second) report.notes.push_back(note);
  for (const Outcome* outcome : outcomes)
    for (Advisory& note : outcome->notes(end)) add_outcome_note(std::move(note), report);
  if (end.interrupted) return;
  warn_of_empty_period(report);

  report.warnings.insert(report.warnings.end(), work.incomplete.begin(), work.incomplete.end());
  const bool incomplete = !work.incomplete.empty(), open = work.has_overdue;
  const auto violated = [](const CheckResult& check) { return !check.verdict.holds; };
  const bool violation = std::any_of(report.checks.begin(), report.checks.end(), violated);
  if (!incomplete && !violation) return;

  const auto late = [](const CheckResult& check) {
    return !check.verdict.holds && traits_of(CheckerKind::kName, check.name).checker.property == PropertyKind::liveness;
  };
  if (open || std::ranges::any_of(report.checks, late))
    for (const Outcome* outcome : outcomes)
      for (std::string& cause : outcome->delay_causes(end)) report.causes.push_back(std::move(cause));
  for (const Outcome* outcome : outcomes)
    for (std::string& cause : causes_of_outcome(*outcome, report)) report.causes.push_back(std::move(cause));
  const std::vector<std::string> losses = losses_in_downtime(ledger);
  report.causes.insert(open || violation ? report.causes.end() : report.causes.begin(), losses.begin(), losses.end());
  report.fault_causes = faults.causes(end.at, report.scenario.faults, report.result.leaders_found);
  report.causes.insert(report.causes.end(), report.fault_causes.begin(), report.fault_causes.end());
  if (report.disk) add_disk_causes(*report.disk, report.checks, open, report.causes);
  add_saturation(report, ledger.resources(), faults, open || violation, report.causes);
  add_tcp_causes(report.result.metrics, report.causes);
  if (incomplete) add_drops(report.result.metrics, report.causes);
  if (has_derived_end(report.scenario)) return remove_stop_at(report.causes);
  const bool cut_off = open && std::ranges::any_of(report.work, [](const WorkCount& each) { return each.open() > 0; });
  if (cut_off && report.causes.empty() && end.at >= Time(report.scenario.stop_at))
    report.causes.push_back(fmt::format("the run ended at {} (`stop_at`)", text(report.scenario.stop_at)));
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
