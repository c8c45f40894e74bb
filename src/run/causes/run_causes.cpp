#include "run/causes/run_causes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/groups/group_stack.hpp"
#include "core/text/join_text.hpp"
#include "observe/fault_recorder.hpp"
#include "observe/served_work.hpp"
#include "run/advice/oversized_batches.hpp"
#include "run/causes/broken_assumptions.hpp"
#include "run/judge/fault_log.hpp"
#include "run/results/usage/tcp_summary.hpp"
#include "run/results/work/work_ledger.hpp"
#include "scenario/planned_times.hpp"

namespace conclave {

namespace {

void add_causes(const std::vector<std::string>& texts, RunCause::Kind kind, RunCauses& causes) {
  for (const std::string& text : texts) causes.push_back({text, kind});
}

std::string resource_options(ResourceUse::Kind kind, const Scenario& scenario, const FaultLog& faults) {
  bool has_costs = scenario.crypto.sign + scenario.crypto.verify > Duration::zero();
  bool has_own_speeds = false, uses_cores = false;
  for (const GroupSection& group : scenario.groups) {
    has_costs |= group.handling > Duration::zero();
    has_own_speeds |= group.host_speed != nullptr;
    uses_cores |= option_in<bool>(&group.protocol.options, "all_cores") == true;
  }

  if (kind == ResourceUse::Kind::cpu)
    return std::string(has_own_speeds ? "`host_speed`" : "`speed`") + (uses_cores ? ", `cores`" : "");
  if (kind != ResourceUse::Kind::handling) return "`bandwidth`";
  if (!faults.any_slow()) return "`handling`, `crypto`";
  return has_costs ? "`behaviour: slow`, `handling`, `crypto`" : "`behaviour: slow`";
}

/// True for an access link that a fault has limited for at least half as long as the link was busy.
bool is_bound_by_limit(const ResourceUse& use, const RunResult& result) {
  const bool is_uplink = use.kind == ResourceUse::Kind::uplink;
  const auto host = result.limited_hosts.find(use.owner);
  if (host == result.limited_hosts.end() || (!is_uplink && use.kind != ResourceUse::Kind::downlink)) return false;

  const double busy_s = use.utilisation * seconds(result.metrics.period.until - result.metrics.period.from);
  return 2 * seconds(is_uplink ? host->second.up : host->second.down) >= busy_s;
}

/// Names the bottleneck of the summary's network row. A busy CPU explains only work that is late.
void add_saturation(Report& report, const WorkResources& resources, const FaultLog& faults, bool is_late,
                    RunCauses& causes) {
  const ResourceUse most = report.bottleneck();
  const bool has_queued = most.is_saturated_at_times(report.result.metrics.period);
  if (most.kind == ResourceUse::Kind::disk || (most.kind == ResourceUse::Kind::cpu && !is_late)) return;
  if (most.utilisation < kVeryBusy && !has_queued) return;

  const std::string_view state = most.is_saturated() ? "saturated"
                                 : has_queued        ? "saturated at times"
                                                     : "the bottleneck";
  const bool is_limited = is_bound_by_limit(most, report.result);
  const std::string options =
      is_limited ? "`limit` of the `bandwidth` fault" : resource_options(most.kind, report.scenario, faults);

  causes.push_back({fmt::format("{} was {}, busy for {:.0f}% of the run ({})", resources.named(most).name, state,
                                most.utilisation * 100, options),
                    RunCause::resource});
  if (is_limited) report.limit_cause = causes.back().text;
}

/// Returns the losses of the kinds of work that no family's outcome explains.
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

void add_drops(const Metrics& metrics, RunCauses& causes) {
  static constexpr std::string_view kReasons[kDropReasons] = {
      "at a host that was off", "on a link that was off", "by loss",
      "by a partition",         "as undecodable",         "out of range"};
  std::vector<std::string> parts;
  for (std::size_t reason = 0; reason < metrics.messages_dropped.size(); reason++)
    if (const std::uint64_t count = metrics.messages_dropped[reason]; count > 0)
      parts.push_back(count == metrics.dropped() ? std::string(kReasons[reason])
                                                 : fmt::format("{} {}", count, kReasons[reason]));

  if (!parts.empty())
    causes.push_back({fmt::format("{} of {} messages were dropped{} {}", metrics.dropped(),
                                  metrics.messages_sent + metrics.messages_duplicated, parts.size() > 1 ? ":" : "",
                                  join_text(parts, ", ")),
                      RunCause::circumstance});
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

RunCauses causes_of_outcomes(const std::vector<const Outcome*>& outcomes, bool is_late, const Report& report) {
  const RunEnd& end = report.result.end;
  const std::string dissemination = dissemination_settings(report.scenario);
  RunCauses causes;
  for (const Outcome* outcome : outcomes) {
    const auto* source = dynamic_cast<const CauseSource*>(outcome);
    if (is_late) add_causes(outcome->delay_causes(end), source ? RunCause::symptom : RunCause::limit, causes);
    if (source)
      std::ranges::move(source->find_causes(end, dissemination), std::back_inserter(causes));
    else
      add_causes(outcome->causes(end), RunCause::reason, causes);
  }
  return causes;
}

/// If an instance has failed, this leaves out the causes that only sound instances have.
void add_outcome_causes(const ExplainingOutcomes& outcomes, bool is_late, const Report& report, RunCauses& causes) {
  std::set<std::string> bystanders;
  if (!outcomes.of_failed_instances.empty())
    for (const RunCause& cause : causes_of_outcomes(outcomes.of_sound_instances, is_late, report))
      bystanders.insert(cause.text);
  for (const RunCause& cause : causes_of_outcomes(outcomes.of_failed_instances, is_late, report))
    bystanders.erase(cause.text);

  for (const RunCause& cause : causes_of_outcomes(outcomes.of_run, is_late, report))
    if (!bystanders.contains(cause.text)) causes.push_back(cause);
}

/// Adds the measured delay to each symptom whose timeout is shorter than a round trip.
void explain_timeouts_by_latency(const Metrics& metrics, RunCauses& causes) {
  // On a saturated resource, the delays are symptoms too.
  if (metrics.latency.count() == 0 || std::ranges::count(causes, RunCause::resource, &RunCause::kind) > 0) return;
  const Duration median = metrics.latency.percentile(50);

  for (RunCause& cause : causes)
    if (cause.timeout > Duration::zero() && 2 * median > cause.timeout)
      cause.text = fmt::format("the median message took {}, so a round trip outlasted the timeout of {}: {}",
                               rounded(median), rounded(cause.timeout), cause.text);
}

/// Rewrites the brackets at the end of a cause, in which `stop_at` is always the last option.
void limit_options(std::string& text, bool keeps_stop_at, bool keeps_others) {
  constexpr std::string_view kAlone = " (`stop_at`)", kLast = ", `stop_at`)";
  if (const std::size_t open = text.rfind(" (`"); !keeps_others && open != text.npos && text.ends_with(')'))
    text.replace(open, text.npos, text.ends_with("`stop_at`)") ? kAlone : "");
  if (!keeps_stop_at && text.ends_with(kAlone)) text.resize(text.size() - kAlone.size());
  if (!keeps_stop_at && text.ends_with(kLast)) text.replace(text.size() - kLast.size(), kLast.size(), ")");
}

/// A symptom loses its options if something measured explains it, because changing them then often does harm.
std::vector<std::string> ordered_causes(RunCauses causes, const Report& report) {
  const bool has_stop_at = !has_derived_end(report.scenario);
  std::ranges::stable_sort(causes, {}, [&](const RunCause& cause) {
    const bool only_describes_end = !has_stop_at && cause.text.ends_with(" (`stop_at`)");
    const bool is_ordered_by_outcome = cause.kind == RunCause::limit || cause.kind == RunCause::symptom;
    return std::pair(only_describes_end, is_ordered_by_outcome ? RunCause::reason : cause.kind);
  });

  const bool is_explained =
      !report.injected_faults.empty() || std::ranges::count(causes, RunCause::resource, &RunCause::kind) > 0;
  std::vector<std::string> texts;
  for (RunCause& cause : causes) {
    limit_options(cause.text, has_stop_at, cause.kind != RunCause::symptom || !is_explained);
    texts.push_back(std::move(cause.text));
  }
  return texts;
}

}  // namespace

void explain_run(const RunFacts& facts, const WorkLedger& ledger, UndoneWork undone, const ExplainingOutcomes& outcomes,
                 Report& report) {
  const RunEnd& end = report.result.end;
  RunCauses causes;
  add_causes(name_broken_assumptions(facts, report), RunCause::assumption, causes);
  if (end.interrupted || (report.passed() && !undone.is_incomplete)) return;

  // A check that is untested, or that declares no property, may have failed because of a delay.
  std::set<PropertyKind> failed;
  for (const CheckResult& check : report.checks)
    if (const PropertyKind property = traits_of(CheckerKind::kName, check.name).checker.property; !check.verdict.holds)
      failed.insert(check.violated() || property == PropertyKind::liveness ? property : PropertyKind::undeclared);
  const bool is_late = undone.is_overdue || failed.contains(PropertyKind::liveness);
  const bool may_be_late = is_late || failed.contains(PropertyKind::undeclared);

  if (const std::optional<DiskUse>& disk = report.disk) {
    const bool has_lost_decisions = failed.contains(PropertyKind::durability) || !disk->unsafe_fsync.empty();
    if (disk->writes_lost > 0 && failed.size() > failed.count(PropertyKind::liveness))
      causes.push_back({disk->loss_cause(), has_lost_decisions ? RunCause::assumption : RunCause::circumstance});
    add_causes(disk->causes(is_late), disk->dominates_latency() ? RunCause::resource : RunCause::circumstance, causes);
  }

  const FaultLog faults(facts.roster, facts.faults->timeline());
  add_saturation(report, ledger.resources(), faults, may_be_late, causes);
  if (undone.is_overdue) add_oversized_batch_causes(facts.estimate, report, causes);

  add_causes(losses_in_downtime(ledger), may_be_late ? RunCause::circumstance : RunCause::reason, causes);
  add_outcome_causes(outcomes, is_late, report, causes);
  if (!report.scenario.link_faults.empty()) explain_timeouts_by_latency(report.result.metrics, causes);
  report.fault_causes = faults.causes(end.at, report.scenario.faults, report.result.leaders_found);
  add_causes(report.fault_causes, RunCause::circumstance, causes);

  // No delay explains a violation of safety.
  if (may_be_late || report.passed())
    add_tcp_causes(report.result.metrics, causes);
  else
    std::erase_if(causes, [](const RunCause& cause) {
      return cause.kind != RunCause::assumption && cause.kind != RunCause::reason &&
             cause.kind != RunCause::circumstance;
    });
  if (undone.is_incomplete) add_drops(report.result.metrics, causes);

  const bool has_open = std::ranges::any_of(report.work, [](const WorkCount& each) { return each.open() > 0; });
  if (causes.empty() && undone.is_overdue && has_open && end.at >= Time(report.scenario.stop_at))
    causes.push_back({fmt::format("the run ended at {} (`stop_at`)", text(report.scenario.stop_at))});
  report.causes = ordered_causes(std::move(causes), report);
}

}  // namespace conclave
