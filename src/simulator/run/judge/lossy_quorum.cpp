#include "simulator/run/judge/lossy_quorum.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "core/estimates/tcp.hpp"
#include "core/groups/group_stack.hpp"
#include "core/groups/group_stake.hpp"
#include "core/offers.hpp"
#include "core/stake.hpp"
#include "simulator/scenario/faults/link_loss.hpp"

namespace conclave {

namespace {

/// The highest lasting loss of the faults that single out this agent's links. A pattern of hosts may name any agent,
/// and any member of a group may be its leader.
double loss_singling_out(AgentId id, const Scenario& scenario) {
  const auto has_agent = [id](const LinkSide& side) {
    const auto contains = [id](AgentRange each) { return each.contains(id); };
    return !side.hosts.empty() || std::ranges::any_of(side.agents, contains) ||
           std::ranges::any_of(side.leaders_of, contains);
  };
  const auto concerns_agent = [&](const LinkDirection& direction) {
    return has_agent(direction.senders) || std::ranges::any_of(direction.receivers, has_agent);
  };

  double loss = 0;
  for (const LinkFault& fault : scenario.link_faults)
    if (fault.until >= Time(scenario.stop_at) && std::ranges::any_of(fault.directions, concerns_agent))
      loss = std::max(loss, random_loss_rate(fault, scenario.roster));
  return loss;
}

/// The loss on the links that a quorum needs in place of the faulty replicas; zero if it needs none.
double loss_forced_on_quorum(const Group& replicas, const Scenario& scenario) {
  const Stake stake(replicas);
  std::uint64_t faulty = 0, lossy = 0, heaviest = 0;
  double loss = 0;
  for (const AgentId id : replicas.agents) {
    const std::uint64_t weight = stake.weight(replicas.agents.rank(id));
    heaviest = std::max(heaviest, weight);
    if (!scenario.roster.honest(id)) {
      faulty += weight;
    } else if (const double own = loss_singling_out(id, scenario); own > 0) {
      lossy += weight;
      loss = std::max(loss, own);
    }
  }

  // An outage or a fault of the leader can hit any replica.
  std::uint64_t unidentified = scenario.outages.size();
  for (const BehaviourFault& fault : scenario.faults)
    unidentified += fault.leader_only && replicas.agents.contains(fault.agents.front());

  const std::uint64_t tolerated = tolerated_stake(replicas);
  const std::uint64_t absent = faulty + unidentified * heaviest;
  return absent > 0 && faulty <= tolerated && absent + lossy > tolerated ? loss : 0;
}

/// Requests pile up while views fail, so a batch can hold all requests of an open loop, up to its own limit.
double largest_batch_bytes(const Group& replicas, const Roster& roster, const NetworkEstimate& estimate) {
  double bytes = 0;
  for (const Group* clients : estimate.groups_naming(roster, replicas)) {
    const OfferedLoad* load = offered_load(estimate, clients->agents);
    if (!load) continue;
    const std::uint64_t waiting = load->open_loop() ? estimate.of(clients->agents).requests : clients->agents.count;
    bytes += static_cast<double>(waiting) * static_cast<double>(load->mean_payload_bytes() + kSignedHeaderBytes);
  }

  const auto limit = option_in<ByteCount>(estimate.options(replicas.name, replicas.protocol), "batch_bytes");
  return limit ? std::min(bytes, static_cast<double>(limit->bytes)) : bytes;
}

}  // namespace

Duration batch_time_in_lossy_quorum(const Group& replicas, const Scenario& scenario, const NetworkEstimate& estimate) {
  const QuorumRule rule = traits_of(ProtocolKind::kName, replicas.protocol).replica.quorum;
  if (!scenario.network.tcp() || rule == QuorumRule::undeclared || replicas.agents.count == 0) return {};
  const double loss = loss_forced_on_quorum(replicas, scenario);
  if (loss == 0) return {};

  // By the square-root law of TCP, a connection carries sqrt(3 / (2 * loss)) segments in each round trip.
  const double segments = largest_batch_bytes(replicas, scenario.roster, estimate) / kSegmentBytes;
  const auto round_trips = static_cast<std::uint64_t>(std::ceil(segments * std::sqrt(2 * loss / 3)));
  return repeated(repeated(estimate.between(replicas.agents, replicas.agents).worst, 2), round_trips);
}

}  // namespace conclave
