#include "simulator/engine/run_cost.hpp"

#include <algorithm>

#include "simulator/engine/simulation.hpp"
#include "simulator/engine/tcp/tcp_network.hpp"

namespace conclave {

namespace {

bool counts_votes_in_batches(const Simulation& simulation, const Group& group) {
  // Smaller groups get the exact executor, which takes votes one by one. So do connections of TCP.
  constexpr std::uint32_t kBatchingAgentsMin = 64;
  if (group.agents.count < kBatchingAgentsMin || simulation.network.tcp) return false;

  for (const AgentId id : group.agents)
    if (simulation.agents[id].absorber) return true;
  return false;
}

}  // namespace

TrafficSoFar traffic_so_far(const Simulation& simulation) {
  KindCounts sent = simulation.meters.metrics.sent_by_kind;
  for (const Metrics* part : simulation.meters.unmerged_metrics) sent.merge(part->sent_by_kind);

  TrafficSoFar traffic;
  for (const auto& [kind, count] : sent.by_name()) {
    traffic.messages += count;
    if (count <= traffic.of_commonest_kind) continue;
    traffic.commonest_kind = kind;
    traffic.of_commonest_kind = count;
  }

  if (simulation.network.tcp) traffic.tcp_connections = simulation.network.tcp->connections();
  return traffic;
}

std::uint64_t weighted_events(const Simulation& simulation) {
  constexpr std::uint64_t kVotesPerEvent = 20;
  std::uint64_t events = 0;
  std::uint64_t votes = 0;
  for (const Group& group : simulation.scenario.roster.groups()) {
    const bool has_batches = counts_votes_in_batches(simulation, group);
    for (const AgentId id : group.agents) {
      const Agent& member = simulation.agents[id];
      events += member.log.events;
      if (has_batches) votes += std::min(member.copies_accepted, member.log.events);
    }
  }
  return events - votes + votes / kVotesPerEvent;
}

}  // namespace conclave
