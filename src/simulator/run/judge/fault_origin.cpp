#include "simulator/run/judge/fault_origin.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/faults/fault_options.hpp"
#include "core/groups/group_stack.hpp"
#include "core/leader_order.hpp"
#include "core/variants.hpp"
#include "simulator/scenario/faults/fault_count.hpp"
#include "simulator/scenario/groups/overlay_section.hpp"
#include "simulator/scenario/workload/rate_profile.hpp"
#include "simulator/scenario/workload/section.hpp"

namespace conclave {

namespace {

bool may_arrive_from(const WorkloadSection& workload, Time from) {
  if (workload.arrivals != ArrivalPattern::poisson) return false;
  const Duration elapsed = std::max(from - Time(workload.start), Duration::zero());
  if (workload.duration && elapsed >= *workload.duration) return false;
  if (!workload.requests_max) return true;

  // The last arrival is later than this many standard deviations in less than one run of a million.
  constexpr double kDeviations = 7;
  const double burst = workload.burst.value_or(1);
  const double arrivals = std::ceil(static_cast<double>(*workload.requests_max) / burst);
  const double expected = RateProfile(workload.profile).nominal_at(static_cast<double>(elapsed.count())) /
                          static_cast<double>(workload.every.count()) / burst;
  return expected < arrivals + kDeviations * (std::sqrt(arrivals) + 1);
}

bool has_drawn_neighbours(const GroupSection& group) {
  const OverlaySection* overlay = group.overlay.get();
  return overlay && !overlay->seed &&
         (overlay->random_regular || overlay->k_out || overlay->small_world || overlay->scale_free);
}

std::vector<AgentRange> groups_of_rivals(std::uint32_t entry, const Scenario& scenario) {
  const bool is_sampled = has_sampled_agents(entry, scenario);
  std::vector<AgentRange> found;
  for (const GroupSection& section : scenario.groups) {
    const Group& group = *scenario.roster.find(section.name);
    const ComponentInfo& protocol = *find_component(ProtocolKind::kName, section.protocol.name);
    const bool elects = protocol.traits.replica.quorum != QuorumRule::undeclared &&
                        !leader_order(section.protocol.name, section.protocol.options, group);
    if (is_sampled || elects || protocol.family == "auction" || has_drawn_neighbours(section))
      found.push_back(group.agents);
  }
  return found;
}

/// Returns true if the side has had only a part of one of these groups.
bool complete_groups(LinkSide& side, const std::vector<AgentRange>& groups) {
  bool has_grown = false;
  for (const AgentRange group : groups) {
    std::uint32_t members = 0;
    for (const AgentRange range : side.agents)
      for (const AgentId id : range) members += group.contains(id);
    if (members == 0 || members == group.count) continue;

    side.agents.push_back(group);
    has_grown = true;
  }
  return has_grown;
}

}  // namespace

bool has_generated_faults(const Scenario& scenario) {
  if (!scenario.drawn.empty()) return true;

  // Only `explore` and `shrink` write these keys.
  const Value* expect = scenario.resolved.find("expect");
  const Value* causes = expect ? expect->find("causes") : nullptr;
  return (causes && !causes->items.empty()) || option_in<std::uint32_t>(expect, "variations").value_or(0) > 0;
}

bool is_own_behaviour(const BehaviourCatalog::Chosen& behaviour) {
  return !find_component(BehaviourKind::kName, behaviour.name)->built_in ||
         original_of(behaviour.name) != behaviour.name;
}

bool selects_by_content(const BehaviourCatalog::Chosen& behaviour) {
  return std::ranges::any_of(std::array{"kinds", "when", "after", "after_write"}, [&behaviour](const char* key) {
    const Value* value = behaviour.options.find(key);
    return value && (value->is_scalar() || value->is_map() || !value->items.empty());
  });
}

bool acts_by_chance(const BehaviourCatalog::Chosen& behaviour) {
  if (!fault_options_of(BehaviourKind::kName, behaviour.name).intervals.empty()) return true;

  // An option with another name and a default between 0% and 100% is a share of the agents, which is not drawn.
  const auto is_drawn = [&](const ParamTable::Param& option) {
    const Value* value = behaviour.options.find(option.name);
    if (!value || option.type != ParamType<Probability>::name()) return false;
    const Probability chance = option_in<Probability>(&behaviour.options, option.name).value_or(Probability());
    return chance != Probability() && chance != Probability::of(1) &&
           (option.name == "probability" || value->text != option.default_value);
  };
  return std::ranges::any_of(find_component(BehaviourKind::kName, behaviour.name)->params->params(), is_drawn);
}

bool has_sampled_agents(std::uint32_t entry, const Scenario& scenario) {
  const Value* faults = scenario.resolved.find("faults");
  return faults && entry < faults->items.size() && has_agent_count(faults->items[entry]);
}

bool is_random_fault(const BehaviourFault& fault, const Scenario& scenario) {
  return acts_by_chance(fault.behaviour) || has_sampled_agents(fault.entry, scenario);
}

bool is_random_fault(const LinkFault& fault, const Scenario& scenario) {
  if (fault.probability == Probability()) return false;
  return fault.probability != Probability::of(1) || has_sampled_agents(fault.entry, scenario) ||
         !fault_options_of(LinkKind::kName, fault.rule.name).intervals.empty();
}

bool has_random_fault(const Scenario& scenario) {
  const auto is_random = [&scenario](const auto& fault) { return is_random_fault(fault, scenario); };
  return std::ranges::any_of(scenario.link_faults, is_random) || std::ranges::any_of(scenario.faults, is_random);
}

bool may_offer_by_chance(const Scenario& scenario, Time from) {
  return std::ranges::any_of(scenario.groups, [from](const GroupSection& group) {
    return group.workload && may_arrive_from(*group.workload, from);
  });
}

std::vector<AgentId> members_of_groups(std::span<const AgentId> agents, const Roster& roster) {
  std::vector<AgentId> members;
  for (const Group& group : roster.groups())
    if (std::ranges::any_of(agents, [&group](AgentId id) { return group.agents.contains(id); }))
      for (const AgentId id : group.agents) members.push_back(id);
  return members;
}

std::optional<BehaviourFault> with_rivals(const BehaviourFault& fault, const Scenario& scenario) {
  std::set<AgentId> agents(fault.agents.begin(), fault.agents.end());
  for (const AgentRange group : groups_of_rivals(fault.entry, scenario))
    if (std::ranges::any_of(fault.agents, [group](AgentId id) { return group.contains(id); }))
      for (const AgentId id : group) agents.insert(id);
  if (agents.size() == fault.agents.size()) return std::nullopt;

  BehaviourFault wider = fault;
  wider.agents.assign(agents.begin(), agents.end());
  return wider;
}

std::optional<LinkFault> with_rivals(const LinkFault& fault, const Scenario& scenario) {
  const std::vector<AgentRange> groups = groups_of_rivals(fault.entry, scenario);
  LinkFault wider = fault;
  bool has_grown = false;
  for (LinkDirection& direction : wider.directions) {
    has_grown |= complete_groups(direction.senders, groups);
    for (LinkSide& side : direction.receivers) has_grown |= complete_groups(side, groups);
  }
  return has_grown ? std::optional(std::move(wider)) : std::nullopt;
}

}  // namespace conclave
