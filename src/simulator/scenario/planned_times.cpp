#include "simulator/scenario/planned_times.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "core/estimate.hpp"
#include "core/faults/fault_traits.hpp"
#include "core/groups/group_stack.hpp"
#include "core/member_plan.hpp"
#include "core/offers.hpp"
#include "core/promises.hpp"
#include "core/work/derived_end.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/groups/stack_components.hpp"
#include "simulator/scenario/workload/section.hpp"

namespace conclave {

namespace {

bool declares_its_activity(const ComponentInfo& component) {
  const Traits& traits = component.traits;
  return component.built_in || !promises_of(component.name).checks.empty() || !traits.serves.empty() ||
         traits.replica.quorum != QuorumRule::undeclared || traits.idle_when_silent == true;
}

/// Returns the reason why the end cannot be derived, or an empty text if it can.
std::string why_end_is_unknown(const Scenario& scenario) {
  bool has_work = false;
  for (const GroupSection& group : scenario.groups) {
    const std::vector<StackComponent> stack = stack_components(group);
    const ComponentInfo& protocol = *stack.back().info;
    if (protocol.name == kPythonApplication) return "an application does not declare when its work ends";
    if (group.workload && !protocol.built_in && protocol.traits.serves.empty())
      return fmt::format("`{}` has a workload, but not the trait `serves`", protocol.name);
    for (const StackComponent& component : stack) {
      if (!declares_its_activity(*component.info))
        return fmt::format("`{}` does not declare when its work ends", component.info->name);
    }
    has_work = has_work || group.workload || promises_of(protocol.name).creates_work_until;
  }

  if (has_work || last_planned_event(scenario) > kStartOfRun) return {};
  return "no group has a `workload`";
}

/// Returns the length of the plan, in which workloads count with their mean rates.
Duration expected_plan_length(const Scenario& scenario) {
  Duration length = last_planned_event(scenario) - kStartOfRun;
  for (const GroupSection& group : scenario.groups)
    if (const std::optional<WorkloadSection>& workload = group.workload)
      length =
          std::max(length, workload->start + (is_unpaced(*workload) ? workload->duration.value_or(Duration())
                                                                    : repeated(workload->every, workload->requests)));
  return length;
}

}  // namespace

bool has_derived_end(const Scenario& scenario) {
  return scenario.stop_at == kNoStopAt && !scenario.resolved.find("stop_at");
}

bool has_lasting_disturbance(const Scenario& scenario) {
  const Time end(scenario.stop_at);
  const auto lasts = [&](const BehaviourFault& fault) {
    return fault.behaviour.window.until >= end && benign_fault(fault.behaviour.name) != BenignFault::stop;
  };
  const auto cuts_for_good = [&](const OutageSection& outage) {
    return outage.link && (!outage.until || Time(*outage.until) >= end);
  };

  return std::ranges::any_of(scenario.faults, lasts) || std::ranges::any_of(scenario.outages, cuts_for_good) ||
         std::ranges::any_of(scenario.link_faults, [&](const LinkFault& fault) { return fault.until >= end; });
}

std::vector<TimeWindow> fault_windows(const Scenario& scenario) {
  std::vector<TimeWindow> windows;
  windows.reserve(scenario.faults.size() + scenario.link_faults.size() + scenario.outages.size());
  for (const BehaviourFault& fault : scenario.faults) windows.push_back(fault.behaviour.window);
  for (const LinkFault& fault : scenario.link_faults) windows.push_back({fault.from, fault.until});
  for (const OutageSection& outage : scenario.outages)
    windows.push_back({Time(outage.at), outage.until ? Time(*outage.until) : kNever});

  std::ranges::stable_sort(windows, {}, &TimeWindow::from);
  return windows;
}

Time last_planned_event(const Scenario& scenario) {
  Time last(scenario.heal_at);
  for (const TimeWindow& window : fault_windows(scenario))
    for (const Time time : {window.from, window.until})
      if (time < Time(kNoStopAt)) last = std::max(last, time);
  for (const Group& group : scenario.roster.groups())
    if (group.plan) last = std::max(last, group.plan->configurations().back().at);
  for (const GroupSection& group : scenario.groups)
    if (const Promises::TimeOf until = promises_of(group.protocol.name).creates_work_until)
      last = std::max(last, Time(until(group.protocol.options, group.count)));
  return last;
}

Time end_of_plan(const Scenario& scenario, const NetworkEstimate& estimate) {
  Time last = last_planned_event(scenario);
  for (const Group& group : scenario.roster.groups())
    if (const OfferedLoad* load = offered_load(estimate, group.agents))
      last = std::max({last, load->last_offer(), offer_schedule(estimate, group.agents.first).until});
  return last;
}

Duration nominal_stop_at(const Scenario& scenario) {
  constexpr Duration kNominalRecovery = std::chrono::seconds(10);
  return has_derived_end(scenario) ? std::min(expected_plan_length(scenario) + kNominalRecovery, kLongestDuration)
                                   : scenario.stop_at;
}

void check_derived_end(const Scenario& scenario, const Value& document, Diagnostics& diagnostics) {
  if (!has_derived_end(scenario)) return;

  const Duration planned = expected_plan_length(scenario);
  const std::string reason = planned < kNoStopAt ? why_end_is_unknown(scenario) : "the workload outlasts any run";
  if (!reason.empty())
    return diagnostics.error(document.at, "missing key `stop_at`: " + reason,
                             "the end of the run cannot be derived; write `stop_at: 60s` or another limit");

  const Duration least = planned / OverTimeSection::kStepsMax;
  if (scenario.over_time && scenario.over_time->every < least)
    diagnostics.error(place_of(*document.find("over_time"), "every"),
                      fmt::format("more than {} steps in the planned {}", OverTimeSection::kStepsMax, rounded(planned)),
                      fmt::format("expected {} or more", text(least)));
}

}  // namespace conclave
