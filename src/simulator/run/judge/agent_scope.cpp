#include "simulator/run/judge/agent_scope.hpp"

#include <algorithm>

#include "core/faults/fault_events.hpp"
#include "core/messages/message_rule.hpp"
#include "core/setting_scope.hpp"
#include "simulator/scenario/groups/stack_components.hpp"

namespace conclave {

namespace {

std::size_t position_in_scenario(const Scenario& scenario, const Group& group) {
  return static_cast<std::size_t>(&group - scenario.roster.groups().data());
}

/// True if a lost message can break a promise of the group's stack, because no layer retransmits it.
bool stack_needs_reliable_links(const Scenario& scenario, const Group& agents) {
  const std::size_t group = position_in_scenario(scenario, agents);
  const SettingScope settings(scenario.resolved.find("agents")->items.at(group));
  const std::vector<StackComponent> stack = stack_components(scenario.groups.at(group));
  const auto assumes_links = [&settings](const StackComponent& component) {
    const Traits& traits = component.info->traits;
    return traits.links != LinkAssumption::lossy &&
           SettingScope(*component.options, nullptr, &settings).holds(traits.links_if);
  };

  for (const StackComponent& component : stack) {
    const Traits& traits = component.info->traits;
    // A best-effort message skips all layers, so only the protocol can miss it.
    if (traits.stack.role == StackRole::reliability)
      return assumes_links(stack.back()) && has_best_effort_rule(scenario.resolved);
    if (traits.stack.role == StackRole::dissemination || traits.delivery.retransmissions == Retransmissions::none)
      return true;
    if (assumes_links(component)) return true;
  }
  return false;
}

/// True if the group's stack repeats the work whose messages were lost. A user's component may never have met a loss,
/// so a stack with one must declare a retry.
bool stack_retries(const Scenario& scenario, const Group& group) {
  if (stack_needs_reliable_links(scenario, group)) return false;

  const auto stack = stack_components(scenario.groups.at(position_in_scenario(scenario, group)));
  const auto is_built_in = [](const StackComponent& component) { return component.info->built_in; };
  const auto declares_retry = [](const StackComponent& component) {
    const Traits& traits = component.info->traits;
    return traits.stack.role == StackRole::reliability || !traits.retry_timer.option.empty();
  };
  return std::ranges::all_of(stack, is_built_in) || std::ranges::any_of(stack, declares_retry);
}

/// True if the group's stack can let later messages wait for a lost one.
bool stack_may_hold_back(const Scenario& scenario, const Group& group) {
  const auto may_hold_back = [](const StackComponent& component) {
    const StackRole role = component.info->traits.stack.role;
    return role == StackRole::order || role == StackRole::total_order || !component.info->built_in;
  };
  return std::ranges::any_of(stack_components(scenario.groups.at(position_in_scenario(scenario, group))),
                             may_hold_back);
}

/// True for a behaviour that withholds messages, or that omits all of them until the end.
bool suppresses_messages(const BehaviourCatalog::Chosen& behaviour, const Scenario& scenario) {
  const FaultTraits& traits = traits_of(BehaviourKind::kName, behaviour.name).fault;
  const Standing standing = standing_under(behaviour.name);
  if (standing != Standing::cooperative) return standing == Standing::withholding;
  return traits.only_omits && traits.loses_messages && behaviour.window.until >= Time(scenario.stop_at) &&
         !traits.loses_all_if.empty() && SettingScope(behaviour.options).holds(traits.loses_all_if);
}

/// True if all agents suppress messages at this time. That is a failure of the network: excusing all agents would let
/// the earlier work pass a system that has stopped.
bool is_suppression_total(const Scenario& scenario, Time at) {
  std::vector<bool> suppresses(scenario.roster.size());
  for (const BehaviourFault& fault : scenario.faults) {
    if (fault.has_suspects || fault.leader_only || !fault.behaviour.window.contains(at)) continue;
    if (!suppresses_messages(fault.behaviour, scenario)) continue;
    for (const AgentId id : fault.agents) suppresses[index(id)] = true;
  }
  return std::ranges::count(suppresses, false) == 0;
}

/// The standing that a fault gives the agents of one group.
Standing standing_in_group(const BehaviourFault& fault, const Group& group, const Scenario& scenario) {
  const BehaviourCatalog::Chosen& behaviour = fault.behaviour;
  if (suppresses_messages(behaviour, scenario)) return Standing::withholding;

  const FaultTraits& traits = traits_of(BehaviourKind::kName, behaviour.name).fault;
  const Standing standing = standing_under(behaviour.name);
  if (standing != Standing::cooperative || !traits.only_omits || !traits.loses_messages) return standing;

  const auto has_behaviour = [&](AgentId id) {
    return std::ranges::count(scenario.roster.planned_faults(id), behaviour.name, &PlannedFault::behaviour) > 0;
  };
  if (!fault.has_suspects && std::all_of(group.agents.begin(), group.agents.end(), has_behaviour))
    return Standing::cooperative;
  const bool outlasts_healing = scenario.heal_at > Duration::zero() && behaviour.window.until > Time(scenario.heal_at);
  return outlasts_healing || stack_needs_reliable_links(scenario, group) ? Standing::excused : Standing::cooperative;
}

}  // namespace

AgentScope::AgentScope(const Scenario& scenario) : scenario_(scenario) {
  if (!scenario.suspects.empty()) with_suspects_ = scenario.roster;
  for (const BehaviourFault& fault : scenario.faults)
    for (const AgentId id : fault.agents)
      if (fault.has_suspects && !fault.leader_only && scenario.suspects.contains(id)) marked_by_report_.insert(id);

  const auto is_benign = [](const BehaviourFault& fault) {
    return fault_class_of(fault.behaviour.name) == FaultClass::benign;
  };
  if (!std::ranges::all_of(scenario.faults, is_benign)) plan(observed_.emplace(scenario.roster));
}

void AgentScope::plan(Roster& observed) {
  const Roster& planned = scenario_.roster;
  observed.clear_faults();
  for (const AgentId id : AgentRange{agent(0), planned.size()}) {
    observed.mark(id, std::min(planned.fault_class(id), FaultClass::benign));
    for (const PlannedFault& fault : planned.planned_faults(id)) observed.plan_fault(id, fault);
  }
  for (const Group& group : planned.groups())
    if (stack_retries(scenario_, group)) observed.declare_retries(group.agents);

  for (const BehaviourFault& fault : scenario_.faults) {
    const Time from = fault.behaviour.window.from;
    if (from > Time(scenario_.stop_at)) continue;
    if (from > kStartOfRun && !fault.has_suspects && suppresses_messages(fault.behaviour, scenario_) &&
        is_suppression_total(scenario_, from)) {
      unexcused_behaviours_.insert(fault.behaviour.name);
      continue;
    }

    if (fault.leader_only) {
      const PossibleFault excuse = excuse_in_group(fault, planned.group_of(fault.agents.front()));
      has_later_start_ |= excuse.standing != Standing::cooperative && !excuse.begins_at_first_report;
      continue;
    }

    const Group* group = nullptr;
    PossibleFault excuse{};
    for (const AgentId id : fault.agents) {
      if (!group || !group->agents.contains(id)) {
        group = &planned.group_of(id);
        excuse = excuse_in_group(fault, *group);
      }

      if (excuse.standing == Standing::cooperative) continue;
      if (excuse.begins_at_first_report || (fault.has_suspects && scenario_.suspects.contains(id))) {
        possible_.emplace(id, excuse);
      } else {
        observed.plan_period(id, excuse.standing, excuse.period);
        has_later_start_ = has_later_start_ || from > kStartOfRun;
      }
    }
  }
  observed.advance(kStartOfRun);
}

void AgentScope::set_leader_choices(const LeaderChoices& choices) {
  std::size_t position = 0;
  for (const BehaviourFault& fault : scenario_.faults)
    if (fault.leader_only)
      awaited_leaders_.emplace(fault.behaviour.window.from, AwaitedLeader{&fault, choices.at(position++)});
}

void AgentScope::resolve_leaders(Time now) {
  while (!awaited_leaders_.empty() && awaited_leaders_.begin()->first <= now) {
    const BehaviourFault& fault = *awaited_leaders_.begin()->second.fault;
    const AgentId leader = awaited_leaders_.begin()->second.choice->leader();
    awaited_leaders_.erase(awaited_leaders_.begin());
    if (leader == kNobody) continue;

    if (fault.has_suspects) mark_suspect(leader, fault.behaviour.name);
    if (!observed_) continue;

    const PossibleFault excuse = excuse_in_group(fault, scenario_.roster.group_of(leader));
    if (excuse.standing == Standing::cooperative) continue;
    if (excuse.begins_at_first_report) {
      possible_.emplace(leader, excuse);
    } else {
      observed_->plan_period(leader, excuse.standing, excuse.period);
    }
  }
}

void AgentScope::mark_suspect(AgentId id, std::string_view behaviour) {
  with_suspects_->mark(id, fault_class_of(behaviour));
  if (observed_) observed_->mark(id, FaultClass::benign);
}

AgentScope::PossibleFault AgentScope::excuse_in_group(const BehaviourFault& fault, const Group& group) const {
  const Standing standing = standing_in_group(fault, group, scenario_);
  const bool is_unrepaired = standing == Standing::excused && stack_needs_reliable_links(scenario_, group);
  const bool leaves_gap = is_unrepaired && stack_may_hold_back(scenario_, group);

  TimeWindow period = fault.behaviour.window;
  if (leaves_gap || period.until >= Time(scenario_.stop_at)) period.until = kNever;
  return {fault.behaviour.name, period, standing, is_unrepaired, is_unrepaired && !leaves_gap};
}

// A behaviour reports at the end of a step, which can be after its period. So each report excuses its own instant too.
void AgentScope::note_report(AgentId id, std::string_view behaviour, Time now) {
  const TimeWindow instant{now, now + Duration(1)};
  if (!unexcused_behaviours_.contains(behaviour)) observed_->plan_period(id, standing_under(behaviour), instant);

  for (auto [next, last] = possible_.equal_range(id); next != last; ++next) {
    PossibleFault& fault = next->second;
    if (fault.behaviour != behaviour || fault.period.from > now) continue;

    fault.first_report = std::min(fault.first_report, now);
    const TimeWindow so_far{fault.first_report, fault.ends_at_last_report ? instant.until : fault.period.until};
    observed_->plan_period(id, fault.standing, fault.period.contains(now) ? so_far : instant);
  }
}

void AgentScope::subscribe(std::vector<Observer*>& observers) {
  if (observed_ || with_suspects_) observers.insert(observers.begin(), this);
}

// Deliveries and timers are left out, because they are no actions of the agent, and observing them is expensive.
EventKinds AgentScope::interests() const {
  if (!has_later_start_) return {EventKind::emitted};
  return {EventKind::emitted, EventKind::sent, EventKind::requested, EventKind::stopped, EventKind::restarted};
}

bool AgentScope::reads_record(const RecordType& kind) const {
  return has_later_start_ || is_kind_among<FaultInjected>(kind);
}

void AgentScope::observe(const Event& event) {
  const auto* report = event.kind == EventKind::emitted ? event.record->as<FaultInjected>() : nullptr;
  if (report || has_later_start_) resolve_leaders(event.time);
  if (report && marked_by_report_.contains(event.agent)) mark_suspect(event.agent, report->behaviour);

  if (!observed_) return;
  if (report && observed_->truthful(event.agent) && !planned_roster().truthful(event.agent))
    note_report(event.agent, report->behaviour, event.time);
  observed_->advance(event.time);
}

void AgentScope::finish(Time end) {
  resolve_leaders(end);
  if (observed_) observed_->advance(end);
}

}  // namespace conclave
