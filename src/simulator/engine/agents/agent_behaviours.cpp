#include "simulator/engine/agents/agent_behaviours.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "core/assert.hpp"
#include "core/faults/fault_traits.hpp"
#include "core/groups/executor_layer.hpp"
#include "core/groups/group_stack.hpp"
#include "core/groups/own_layer.hpp"
#include "core/messages/rule_stack.hpp"
#include "simulator/engine/agents/leader_history.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/engine/setup/derived_options.hpp"
#include "simulator/engine/steps/stack_elements.hpp"
#include "simulator/engine/windowed/windowed.hpp"
#include "simulator/scenario/faults/link_leaders.hpp"
#include "simulator/scenario/groups/stack_components.hpp"

namespace conclave {

namespace {

/// One name for each element of the honest plan. The hidden layer of `messages` has the name of the layer outside it,
/// so the behaviours of the protocol's family lie inside it, and their messages follow the rules too. An executor has
/// the name of the protocol, so they lie outside that.
std::vector<std::string> element_names(const StackPlan& honest, const GroupSection& group) {
  std::vector<std::string> names = group.stack;
  if (own_layer_depth(honest) > 0) names.emplace(names.end() - 1, kOwnLayerName);
  if (executor_layer_depth(honest) > 0) names.push_back(group.stack.back());
  if (names.size() == honest.layers.size() + 1) return names;

  const std::size_t outside = RuleStack(group.stack).position().value_or(0);
  names.insert(names.begin() + static_cast<std::ptrdiff_t>(outside), group.stack[outside == 0 ? 0 : outside - 1]);
  return names;
}

std::size_t position_of_group(AgentId member, const Roster& roster) {
  return static_cast<std::size_t>(&roster.group_of(member) - roster.groups().data());
}

/// Returns kNobody unless a component of the stack depends on one fixed member.
AgentId fixed_coordinator(const GroupSection& section, AgentRange members) {
  for (const StackComponent& component : stack_components(section))
    for (const Assumption& assumption : component.info->traits.assumptions) {
      if (assumption.condition != Assumed::live_coordinator) continue;
      const std::uint32_t rank = option_in<std::uint32_t>(component.options, assumption.rank_option).value_or(0);
      if (rank < members.count) return members[rank];
    }
  return kNobody;
}

LeaderRule leader_rule_of(std::size_t position, const Simulation& simulation) {
  const Group& group = simulation.scenario.roster.groups()[position];
  const ProtocolCatalog::Chosen& protocol = simulation.plan.options->stack(position).protocol;
  return {group, leader_order(protocol.name, protocol.options, group),
          fixed_coordinator(simulation.scenario.groups[position], group.agents)};
}

Duration leader_lookahead(const Simulation& simulation) {
  return std::min(simulation.topology.routes.smallest_latency, kLookaheadMax);
}

template <class Reader>
MakeLayer leader_observer(Reader& reader) {
  return [&reader](const Deployment&) { return std::make_unique<LeaderObserver<Reader>>(reader); };
}

}  // namespace

AgentBehaviours::AgentBehaviours(Simulation& simulation)
    : by_agent_(simulation.scenario.roster.size()),
      leader_observers_(simulation.scenario.groups.size()),
      resets_streams_(!simulation.network.link_faults.resets().empty()),
      has_host_outages_(!simulation.topology.outages.hosts.empty()) {
  for (const BehaviourFault& fault : simulation.scenario.faults) {
    CONCLAVE_ASSERT(!fault.leader_only || !fault.agents.empty());
    const LayerGate* gate =
        fault.leader_only ? &choose_leader(fault.agents.front(), fault.behaviour.window.from, simulation) : nullptr;
    faults_.push_back({fault.behaviour, fault.entry, gate});
    const auto make_layer = [make = fault.behaviour.make, entry = fault.entry, gate,
                             &changes = simulation.agents.behaviour_changes](const Deployment& deployment) {
      std::unique_ptr<Layer> layer = make(deployment);
      layer->set_fault(entry);
      if (FirstChange* change = changes.find({entry, deployment.self})) layer->watch_for_change(*change);
      if (gate) layer->set_gate(*gate);
      return layer;
    };
    faults_.back().behaviour.make = BehaviourLayer{make_layer, fault.entry, controls_disk(fault.behaviour)};

    // A benign fault acts on the process, the disk or the clock, which its layer does not contain.
    const bool is_watched = fault_class_of(fault.behaviour.name) != FaultClass::benign;
    for (const AgentId id : fault.agents) {
      by_agent_[index(id)].push_back(&faults_.back());
      if (is_watched) simulation.agents.behaviour_changes.add({fault.entry, id});
    }
  }

  record_wanted_leaders(simulation);

  rebooted_ = [&simulation](AgentId id, Time since, Time now) {
    return ends_during(simulation.topology.outages.of_host(simulation.agents[id].host), since, now);
  };
}

AgentBehaviours::Planned AgentBehaviours::plan(const Deployment& deployment, std::size_t position,
                                               const GroupSection& group,
                                               const std::shared_ptr<const StackPlan>& honest) const {
  const std::vector<const Fault*>& faults = by_agent_[index(deployment.self)];
  if (faults.empty() && !group.disk && !resets_streams_ && leader_observers_[position].empty())
    return {honest, nullptr};

  auto process = std::make_shared<AgentProcess>(group.disk != nullptr);
  std::vector<const BehaviourCatalog::Chosen*> layers;
  for (const Fault* fault : faults) {
    std::optional<StopPlan> stop = stop_plan_of(fault->behaviour, deployment);
    if (stop) {
      process->add_stop(std::move(*stop), fault->entry, fault->gate);
    } else {
      layers.push_back(&fault->behaviour);
    }
  }

  // An outage loses the writes of the step that it interrupts.
  const bool can_lose_writes = group.disk && has_host_outages_;
  if (layers.size() == faults.size() && !resets_streams_ && !can_lose_writes) process = nullptr;

  MakeLayer disk;
  if (group.disk) disk = disk_layer(group.disk, rebooted_, process);
  if (process && process->needs_restart_layer()) disk = restart_layer(process);
  return {std::make_shared<const StackPlan>(
              stack(process ? with_host_sockets(*honest, process) : *honest, position, group, layers, disk)),
          process};
}

StackPlan AgentBehaviours::stack(const StackPlan& honest, std::size_t position, const GroupSection& group,
                                 const std::vector<const BehaviourCatalog::Chosen*>& own, const MakeLayer& disk) const {
  const std::vector<std::string> elements = element_names(honest, group);
  const std::vector<MakeLayer>& observers = leader_observers_[position];
  if (observers.empty()) return with_behaviours(honest, elements, own, disk);

  // Any element of the stack may be the one with a leader, and layers further out hide its messages.
  StackPlan observed{.protocol = honest.protocol, .layers = {}};
  for (std::size_t inside = 0; inside <= honest.layers.size(); inside++) {
    observed.layers.insert(observed.layers.end(), observers.begin(), observers.end());
    if (inside < honest.layers.size()) observed.layers.push_back(honest.layers[inside]);
  }

  std::vector<std::string> names;  // An observer has the name of the element that it observes.
  for (const std::string& name : elements) names.insert(names.end(), observers.size() + 1, name);
  if (observed.layers.size() + own.size() + (disk ? 1 : 0) > kLayersMax)
    throw PlatformError("faults: too many faults are about the leader of `" + group.name + "` at a given time");
  return with_behaviours(observed, names, own, disk);
}

const LeaderChoice& AgentBehaviours::choose_leader(AgentId member, Time at, Simulation& simulation) {
  const std::size_t position = position_of_group(member, simulation.scenario.roster);
  const auto choice =
      std::make_shared<LeaderChoice>(leader_rule_of(position, simulation), at, leader_lookahead(simulation));
  simulation.agents.leader_choices.push_back(choice);
  leader_observers_[position].push_back(leader_observer(*choice));
  return *choice;
}

void AgentBehaviours::record_wanted_leaders(Simulation& simulation) {
  std::map<std::size_t, std::vector<Time>> times_by_group;
  for (const WantedLeaders& wanted : wanted_leaders(simulation.scenario))
    for (const AgentRange group : wanted.groups)
      times_by_group[position_of_group(group.first, simulation.scenario.roster)].push_back(wanted.at);

  for (const auto& [position, times] : times_by_group) {
    const auto history =
        std::make_shared<LeaderHistory>(leader_rule_of(position, simulation), times, leader_lookahead(simulation));
    simulation.agents.leader_histories.push_back(history);
    leader_observers_[position].push_back(leader_observer(*history));
  }
}

}  // namespace conclave
