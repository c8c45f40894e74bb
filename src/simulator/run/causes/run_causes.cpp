#include "simulator/run/causes/run_causes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "core/groups/group_stack.hpp"
#include "core/results/result_units.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "observers/ledgers/served_work.hpp"
#include "simulator/run/advice/oversized_batches.hpp"
#include "simulator/run/causes/broken_assumptions.hpp"
#include "simulator/run/causes/lasting_delays.hpp"
#include "simulator/run/causes/link_options.hpp"
#include "simulator/run/judge/expectations.hpp"
#include "simulator/run/judge/fault_log.hpp"
#include "simulator/run/results/usage/tcp_summary.hpp"
#include "simulator/run/results/work/work_summary.hpp"
#include "simulator/run/waits/late_work.hpp"
#include "simulator/run/waits/measured_waits.hpp"
#include "simulator/scenario/planned_times.hpp"

namespace conclave {

namespace {

void add_causes(const std::vector<std::string>& texts, RunCause::Kind kind, RunCauses& causes) {
  for (const std::string& text : texts) causes.push_back({text, kind});
}

CauseOptions resource_options(const Bottleneck& resource, const Scenario& scenario, const FaultLog& faults) {
  bool has_costs = scenario.crypto.sign + scenario.crypto.verify > Duration::zero();
  bool has_own_speeds = false, uses_cores = false, handles_bytes = false;
  for (const GroupSection& group : scenario.groups) {
    has_costs |= group.handling > Duration::zero();
    handles_bytes |= group.handling_per_mb > Duration::zero();
    has_own_speeds |= group.host_speed != nullptr;
    uses_cores |= option_in<bool>(&group.protocol.options, "all_cores") == true;
  }

  if (resource.kind == ResourceUse::Kind::cpu) {
    const char* speed = has_own_speeds ? "host_speed" : "speed";
    return uses_cores ? CauseOptions{speed, "cores"} : CauseOptions{speed};
  }
  if (resource.kind == ResourceUse::Kind::executor) return {"execution"};
  if (resource.kind != ResourceUse::Kind::handling) return {CauseOption(capacity_option(resource, scenario))};

  CauseOptions options;
  if (faults.any_slow()) options.emplace_back("behaviour: slow");
  if (handles_bytes) options.emplace_back("handling_per_mb");
  if (has_costs || options.empty()) options.insert(options.end(), {"handling", "crypto"});
  return options;
}

/// True for an access link that a fault has limited for at least half as long as the link was busy.
bool is_bound_by_limit(const Bottleneck& use, const RunResult& result) {
  const bool is_uplink = use.kind == ResourceUse::Kind::uplink;
  const auto host = result.limited_hosts.find(use.host);
  if (host == result.limited_hosts.end() || (!is_uplink && use.kind != ResourceUse::Kind::downlink)) return false;

  const double busy_s = use.utilisation * seconds(result.metrics.period.until - result.metrics.period.from);
  return 2 * seconds(is_uplink ? host->second.up : host->second.down) >= busy_s;
}

/// The cause names the options that gave the resource its capacity.
RunCause resource_cause(std::string text, const Bottleneck& resource, const FinishedRun& run, const FaultLog& faults) {
  RunCause cause{std::move(text), RunCause::resource, resource_options(resource, run.scenario, faults)};
  if (is_bound_by_limit(resource, run.result)) {
    cause.options = {CauseOption("limit", " of the `bandwidth` fault")};
    cause.fault = RunCause::Fault::link_limit;
  }
  return cause;
}

/// Names a resource that was congested while work was offered, although a long aftermath has left it mostly idle.
void add_congestion(const RunEvidence& evidence, const FaultLog& faults, RunCauses& causes) {
  for (const WorkLedger::Entry& entry : evidence.ledger.entries()) {
    const std::optional<Bottleneck>& found = entry.backlog.bottleneck;
    if (!found) continue;

    causes.push_back(
        resource_cause(fmt::format("{} was the bottleneck, busy for {:.0f}% of the time during the overload",
                                   found->name, found->utilisation * 100),
                       *found, evidence.run, faults));
    return;
  }
}

/// Names the bottleneck of the summary's network row. A busy CPU explains only work that is late.
void add_saturation(const RunEvidence& evidence, const FaultLog& faults, bool is_late, RunCauses& causes) {
  const RunResult& result = evidence.run.result;
  const ResourceUse& most = evidence.measurements.bottleneck;
  const bool has_queued = most.is_saturated_at_times(result.metrics.period);
  if (most.kind == ResourceUse::Kind::disk || (most.kind == ResourceUse::Kind::cpu && !is_late)) return;
  if (most.utilisation < kVeryBusy && !has_queued) return add_congestion(evidence, faults, causes);

  const std::string_view state = most.is_saturated() ? "saturated"
                                 : has_queued        ? "saturated at times"
                                                     : "the bottleneck";
  const Bottleneck found = evidence.ledger.resources().named(most);
  causes.push_back(
      resource_cause(fmt::format("{} was {}, busy for {:.0f}% of the run", found.name, state, most.utilisation * 100),
                     found, evidence.run, faults));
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
      causes.push_back(fmt::format("{} of {} {} agent was down or lost its state", lost,
                                   counted_work(entry.count.offered, entry.name),
                                   entry.count.offered == 1 ? "was lost because its" : "were lost because their"));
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
    causes.push_back(
        {fmt::format("{} of {} dropped{} {}", metrics.dropped(),
                     counted(metrics.messages_sent + metrics.messages_duplicated, "message was", "messages were"),
                     parts.size() > 1 ? ":" : "", join_text(parts, ", ")),
         RunCause::circumstance});
}

/// The defaults of a dissemination layer are derived to reach every peer. So missed peers point to the options that the
/// scenario gives it, or else to the layer itself.
CauseOptions dissemination_settings(const Scenario& scenario) {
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
  return CauseOptions(names.begin(), names.end());
}

RunCauses causes_of_outcomes(const std::vector<const Outcome*>& outcomes, bool is_late, const FinishedRun& run) {
  const RunEnd& end = run.result.end;
  const CauseOptions dissemination = dissemination_settings(run.scenario);
  RunCauses causes;
  for (const Outcome* outcome : outcomes) {
    if (is_late) {
      const RunCauses delays = outcome->find_delay_causes(end);
      causes.insert(causes.end(), delays.begin(), delays.end());
      if (delays.empty()) add_causes(outcome->delay_causes(end), RunCause::limit, causes);
    }

    const RunCauses found = outcome->find_causes(end, dissemination);
    causes.insert(causes.end(), found.begin(), found.end());
    if (found.empty()) add_causes(outcome->causes(end), RunCause::reason, causes);
  }
  return causes;
}

/// If an instance has failed, this leaves out the causes that only sound instances have.
void add_outcome_causes(const ExplainingOutcomes& outcomes, bool is_late, const FinishedRun& run, RunCauses& causes) {
  std::set<RunCause> bystanders;
  if (!outcomes.of_failed_instances.empty())
    for (const RunCause& cause : causes_of_outcomes(outcomes.of_sound_instances, is_late, run))
      bystanders.insert(cause);
  for (const RunCause& cause : causes_of_outcomes(outcomes.of_failed_instances, is_late, run)) bystanders.erase(cause);

  for (const RunCause& cause : causes_of_outcomes(outcomes.of_run, is_late, run))
    if (!bystanders.contains(cause)) causes.push_back(cause);
}

/// Leaders that keep changing are only a symptom, but TCP explains it if lost segments hold messages beyond the
/// timeout. After a lost quorum, TCP waits for the cut, and no timeout would have helped.
void add_timeouts_below_tcp_waits(const RunFacts& facts, const Metrics& metrics, RunCauses& causes) {
  const auto is_lost_quorum = [](const RunCause& cause) { return cause.kind <= RunCause::quorum_gap; };
  if (!metrics.tcp || metrics.tcp->repair_wait_us == 0 || std::ranges::any_of(causes, is_lost_quorum)) return;
  const TcpMetrics& tcp = *metrics.tcp;
  const Duration held = tcp.mean(tcp.window_wait_us + tcp.buffer_wait_us + tcp.repair_wait_us);

  for (const Group& group : facts.roster.groups()) {
    const std::string_view option = traits_of(ProtocolKind::kName, group.protocol).replica.leader_timeout;
    const auto is_symptom = [&](const RunCause& cause) {
      return cause.kind == RunCause::symptom && std::ranges::count(cause.options, option, &CauseOption::name) > 0;
    };
    if (std::ranges::none_of(causes, is_symptom)) continue;

    const auto timeout = option_in<Duration>(facts.estimate.options(group.name, group.protocol), option);
    if (!timeout || held <= *timeout) continue;
    causes.push_back({fmt::format("TCP held messages for {} on average, but `{}` gives up a leader after {}",
                                  rounded(held), group.name, rounded(*timeout)),
                      RunCause::setting,
                      {CauseOption(option)}});
  }
}

bool is_stop_at(const CauseOption& option) {
  return option.name == "stop_at";
}

/// A symptom loses its options if something measured explains it, because changing them then often does harm. Only a
/// scenario that states its end keeps `stop_at`.
RunCauses ordered_causes(RunCauses causes, const FinishedRun& run) {
  const bool has_stop_at = !has_derived_end(run.scenario);
  std::ranges::stable_sort(causes, {}, [&](const RunCause& cause) {
    const bool only_describes_end = !has_stop_at && cause.options.size() == 1 && is_stop_at(cause.options.front());
    const bool is_ordered_by_outcome = cause.kind == RunCause::limit || cause.kind == RunCause::symptom;
    return std::pair(only_describes_end, is_ordered_by_outcome ? RunCause::reason : cause.kind);
  });

  const bool is_explained =
      !run.injected_faults.empty() || std::ranges::count(causes, RunCause::resource, &RunCause::kind) > 0;
  for (RunCause& cause : causes)
    std::erase_if(cause.options, [&](const CauseOption& option) {
      return is_stop_at(option) ? !has_stop_at : cause.kind == RunCause::symptom && is_explained;
    });
  return causes;
}

/// The one condition for all causes. `missed` are the measurements that miss a value of `expect`.
bool needs_explanation(const RunEvidence& evidence, std::span<const ExpectedValue> missed) {
  const UndoneWork& undone = evidence.measurements.undone;
  if (evidence.run.result.end.interrupted) return false;
  return !evidence.verdicts.passed() || undone.is_incomplete() || undone.is_saturated() || !missed.empty();
}

/// True if a run that passes has still been too slow.
bool is_slow_pass(const RunEvidence& evidence, std::span<const ExpectedValue> missed) {
  const auto is_time = [](const ExpectedValue& value) { return unit_of_path(value.path) == "ns"; };
  return evidence.verdicts.passed() &&
         (evidence.measurements.undone.is_saturated() || std::ranges::any_of(missed, is_time));
}

/// Returns the properties of the failed checks. A check that is untested, or that declares no property, may have failed
/// because of a delay, and counts as undeclared.
std::set<PropertyKind> failed_properties(const Verdicts& verdicts) {
  std::set<PropertyKind> failed;
  for (const CheckResult& check : verdicts.checks)
    if (const PropertyKind property = traits_of(CheckerKind::kName, check.name()).checker.property; !check.passes())
      failed.insert(check.violated() || property == PropertyKind::liveness ? property : PropertyKind::undeclared);
  return failed;
}

void add_disk_causes(const DiskUse& disk, const std::set<PropertyKind>& failed, bool is_late, RunCauses& causes) {
  const bool has_lost_decisions = failed.contains(PropertyKind::durability) || !disk.unsafe_fsync.empty();
  if (disk.writes_lost > 0 && failed.size() > failed.count(PropertyKind::liveness))
    causes.push_back(disk.loss_cause(has_lost_decisions ? RunCause::assumption : RunCause::circumstance));
  std::ranges::move(disk.causes(is_late), std::back_inserter(causes));
}

std::vector<Advisory> notes_so_far(const RunEvidence& evidence, const Advisories& advice) {
  std::vector<Advisory> notes;
  for (const Advisories* phase :
       {&evidence.run.setup_advisories, &evidence.verdicts.advisories, &evidence.measurements.advisories, &advice})
    notes.insert(notes.end(), phase->notes.begin(), phase->notes.end());
  return notes;
}

}  // namespace

RunCauses find_run_causes(const RunFacts& facts, const RunEvidence& evidence, const ExplainingOutcomes& outcomes,
                          Advisories& advice) {
  const auto& [run, verdicts, measurements, ledger] = evidence;
  const RunResult& result = run.result;
  const UndoneWork& undone = measurements.undone;

  RunCauses causes;
  add_causes(name_broken_assumptions(facts, evidence, advice), RunCause::assumption, causes);
  const std::vector<ExpectedValue> missed = missed_measurements(run, measurements);
  if (!needs_explanation(evidence, missed)) return {};

  const std::set<PropertyKind> failed = failed_properties(verdicts);
  const bool is_late = undone.is_overdue || failed.contains(PropertyKind::liveness) || is_slow_pass(evidence, missed);
  const bool may_be_late = is_late || failed.contains(PropertyKind::undeclared);

  // The order of these steps matters only among causes of the same kind.
  const FaultLog faults(facts.roster, facts.faults->timeline());
  std::ranges::move(late_work_causes(facts, evidence), std::back_inserter(causes));
  if (measurements.disk) add_disk_causes(*measurements.disk, failed, is_late, causes);
  add_saturation(evidence, faults, may_be_late, causes);
  if (undone.is_overdue)
    add_oversized_batch_causes(facts.estimate, run.scenario, notes_so_far(evidence, advice), causes);

  add_causes(losses_in_downtime(ledger), may_be_late ? RunCause::circumstance : RunCause::reason, causes);
  add_outcome_causes(outcomes, is_late, run, causes);
  add_timeouts_below_tcp_waits(facts, result.metrics, causes);
  const bool has_all_paths = !undone.is_incomplete() && ledger.waits() && ledger.waits()->paths;
  for (std::string& period : faults.causes(result.end.at, run.scenario.faults, result.leaders_found, has_all_paths))
    causes.push_back({.text = std::move(period), .kind = RunCause::circumstance, .fault = RunCause::Fault::of_agents});

  // No delay explains a violation of safety.
  if (may_be_late || verdicts.passed())
    add_tcp_causes(result.metrics, causes);
  else
    std::erase_if(causes, [](const RunCause& cause) {
      return cause.kind != RunCause::assumption && cause.kind != RunCause::reason &&
             cause.kind != RunCause::circumstance;
    });
  if (undone.is_incomplete() || verdicts.passed()) add_drops(result.metrics, causes);

  const bool has_open = std::ranges::any_of(measurements.work, [](const WorkCount& each) { return each.open() > 0; });
  if (causes.empty() && undone.is_overdue && has_open && result.end.at >= Time(run.scenario.stop_at))
    causes.push_back({"the run ended at " + text(run.scenario.stop_at), RunCause::reason, {"stop_at"}});
  add_lasting_delays(evidence, causes);
  return ordered_causes(std::move(causes), run);
}

}  // namespace conclave
