#include "simulator/engine/agents/agent_reconnections.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "simulator/engine/agents/reconnection_notifier.hpp"
#include "simulator/engine/network/scheduled_cuts.hpp"

namespace conclave {

namespace {

/// Counts the peers from which each replica of a group is cut off over time. A peer counts once for each cut.
class UnheardPeers {
 public:
  explicit UnheardPeers(const Group& group)
      : replicas_(group.agents), notable_(group.stake || group.plan ? 1 : (group.agents.count + 2) / 3) {}

  void add(AgentId replica, Time from, Time until, std::int64_t peers) {
    if (peers == 0 || !replicas_.contains(replica)) return;
    std::map<Time, std::int64_t>& changes = changes_[replica];
    changes[from] += peers;
    if (until != kNever) changes[until] -= peers;
  }

  void add_reconnections_to(std::map<AgentId, std::vector<Time>>& times) const {
    for (const auto& [replica, changes] : changes_) {
      std::int64_t unheard = 0;
      for (const auto& [time, change] : changes) {
        if (change < 0 && unheard >= notable_) times[replica].push_back(time);
        unheard += change;
      }
    }
  }

 private:
  AgentRange replicas_;
  std::int64_t notable_;
  std::map<AgentId, std::map<Time, std::int64_t>> changes_;
};

void add_blocked_peers(const LinkScope& blocked, AgentRange replicas, UnheardPeers& unheard) {
  // The senders with equal directions are blocked alike, so one of them stands for all.
  std::map<std::uint32_t, std::pair<AgentId, std::int64_t>> senders;
  for (const AgentId id : replicas) senders.try_emplace(blocked.directions_from(id), id, 0).first->second.second++;

  for (const AgentId id : replicas) {
    std::int64_t peers = blocked.covers_link(id, id) ? -1 : 0;
    for (const auto& [directions, alike] : senders)
      if (blocked.covers_link(alike.first, id)) peers += alike.second;
    unheard.add(id, blocked.from(), blocked.until(), peers);
  }
}

void add_peers_behind_outages(const Topology& topology, const std::vector<std::uint32_t>& placed, AgentRange replicas,
                              UnheardPeers& unheard) {
  std::map<std::uint32_t, std::int64_t> on_host, in_zone;
  for (const AgentId id : replicas) {
    on_host[placed[index(id)]]++;
    in_zone[topology.routes.zone[placed[index(id)]]]++;
  }

  for (const AgentId id : replicas) {
    const std::uint32_t host = placed[index(id)];
    const auto add = [&](const OutageList& outages, std::int64_t peers) {
      for (const Outage& outage : outages) unheard.add(id, outage.from, outage.until, peers);
    };
    if (const auto own = topology.outages.downlinks.find(host); own != topology.outages.downlinks.end())
      add(own->second, replicas.count - on_host[host]);
    for (const auto& [sender, outages] : topology.outages.uplinks)
      if (sender != host) add(outages, on_host[sender]);
    for (const auto& [zones, outages] : topology.outages.core_links)
      if (zones.second == topology.routes.zone[host]) add(outages, in_zone[zones.first]);
  }
}

void add_isolated_replicas(const Scenario& scenario, AgentRange replicas, UnheardPeers& unheard) {
  for (const BehaviourFault& fault : scenario.faults) {
    if (traits_of(BehaviourKind::kName, fault.behaviour.name).fault.kind != BenignFault::isolation) continue;
    const TimeWindow window = fault.behaviour.window;
    for (const AgentId id : fault.agents) unheard.add(id, window.from, window.until, replicas.count - 1);
  }
}

}  // namespace

AgentReconnections::AgentReconnections(const Simulation& simulation, const std::vector<std::string>& hosts,
                                       const std::vector<std::uint32_t>& placed) {
  std::optional<std::vector<LinkScope>> blocked;
  for (const Group& group : simulation.scenario.roster.groups()) {
    if (!orders_client_requests(group.protocol)) continue;
    if (!blocked) blocked.emplace(blocked_links(simulation, hosts, placed));

    UnheardPeers unheard(group);
    for (const LinkScope& scope : *blocked) add_blocked_peers(scope, group.agents, unheard);
    if (!simulation.topology.outages.links.empty())
      add_peers_behind_outages(simulation.topology, placed, group.agents, unheard);
    add_isolated_replicas(simulation.scenario, group.agents, unheard);
    unheard.add_reconnections_to(times_);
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
