#include "simulator/engine/agents/agent_reconnections.hpp"

#include <algorithm>
#include <utility>

#include "simulator/engine/agents/reconnection_notifier.hpp"
#include "simulator/engine/agents/reconnection_schedule.hpp"
#include "simulator/engine/network/scheduled_cuts.hpp"

namespace conclave {

namespace {

/// For each rank, the number of peers with which the replica has a link in the scope. A question needs both directions.
std::vector<std::int64_t> affected_peers(const LinkScope& scope, AgentRange replicas) {
  // The agents with equal directions are affected alike, so one of them stands for all.
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::pair<AgentId, std::int64_t>> sides;
  for (const AgentId id : replicas)
    sides.try_emplace({scope.directions_from(id), scope.directions_to(id)}, id, 0).first->second.second++;

  std::vector<std::int64_t> peers;
  for (const AgentId id : replicas) {
    peers.push_back(scope.covers_link(id, id) ? -1 : 0);
    for (const auto& [directions, alike] : sides)
      if (scope.covers_link(alike.first, id) || scope.covers_link(id, alike.first)) peers.back() += alike.second;
  }
  return peers;
}

void add_cut_links(const LinkScope& scope, AgentRange replicas, ReconnectionSchedule& schedule) {
  const std::vector<std::int64_t> peers = affected_peers(scope, replicas);
  for (const AgentId id : replicas) schedule.add_cut(id, {scope.from(), scope.until()}, peers[replicas.rank(id)]);
}

/// A partial loss can take all messages of a slot as well, so one that ends counts as a cut.
void add_lossy_links(const LinkScope& scope, AgentRange replicas, ReconnectionSchedule& schedule) {
  if (scope.until() != kNever) return add_cut_links(scope, replicas, schedule);

  const std::vector<std::int64_t> peers = affected_peers(scope, replicas);
  for (const AgentId id : replicas)
    schedule.add_lasting_loss(id, scope.from(), peers[replicas.rank(id)], scope.share().value());
}

void add_peers_behind_outages(const Topology& topology, const std::vector<std::uint32_t>& placed, AgentRange replicas,
                              ReconnectionSchedule& schedule) {
  std::map<std::uint32_t, std::int64_t> on_host, in_zone;
  for (const AgentId id : replicas) {
    on_host[placed[index(id)]]++;
    in_zone[topology.routes.zone[placed[index(id)]]]++;
  }

  for (const AgentId id : replicas) {
    const std::uint32_t host = placed[index(id)];
    const auto add = [&](const OutageList& outages, std::int64_t peers) {
      for (const Outage& outage : outages) schedule.add_cut(id, {outage.from, outage.until}, peers);
    };
    if (const auto own = topology.outages.downlinks.find(host); own != topology.outages.downlinks.end())
      add(own->second, replicas.count - on_host[host]);
    for (const auto& [sender, outages] : topology.outages.uplinks)
      if (sender != host) add(outages, on_host[sender]);
    for (const auto& [zones, outages] : topology.outages.core_links)
      if (zones.second == topology.routes.zone[host]) add(outages, in_zone[zones.first]);
  }
}

void add_isolated_replicas(const Scenario& scenario, AgentRange replicas, ReconnectionSchedule& schedule) {
  for (const BehaviourFault& fault : scenario.faults) {
    if (traits_of(BehaviourKind::kName, fault.behaviour.name).fault.kind != BenignFault::isolation) continue;
    for (const AgentId id : fault.agents)
      if (replicas.contains(id)) schedule.add_cut(id, fault.behaviour.window, replicas.count - 1);
  }
}

}  // namespace

AgentReconnections::AgentReconnections(const Simulation& simulation, const std::vector<std::string>& hosts,
                                       const std::vector<std::uint32_t>& placed) {
  const std::vector<Group>& groups = simulation.scenario.roster.groups();
  const auto has_replicas = [](const Group& group) { return orders_client_requests(group.protocol); };
  if (std::ranges::none_of(groups, has_replicas)) return;

  const std::vector<LinkScope> blocked = blocked_links(simulation, hosts, placed);
  const std::vector<LinkScope> lossy = lossy_links(simulation, hosts, placed);
  for (const Group& group : groups) {
    if (!has_replicas(group)) continue;

    ReconnectionSchedule schedule(group);
    for (const LinkScope& scope : blocked) add_cut_links(scope, group.agents, schedule);
    for (const LinkScope& scope : lossy) add_lossy_links(scope, group.agents, schedule);
    if (!simulation.topology.outages.links.empty())
      add_peers_behind_outages(simulation.topology, placed, group.agents, schedule);
    add_isolated_replicas(simulation.scenario, group.agents, schedule);

    for (const AgentId id : group.agents)
      if (std::vector<Time> times = schedule.times_of(id); !times.empty()) times_.emplace(id, std::move(times));
  }
}

std::shared_ptr<const StackPlan> AgentReconnections::plan(AgentId id,
                                                          const std::shared_ptr<const StackPlan>& stack) const {
  const auto own = times_.find(id);
  if (own == times_.end()) return stack;

  StackPlan informed = *stack;
  informed.protocol = [make = stack->protocol, times = own->second](const Deployment& deployment) {
    return with_reconnections(make(deployment), times);
  };
  return std::make_shared<const StackPlan>(std::move(informed));
}

}  // namespace conclave
