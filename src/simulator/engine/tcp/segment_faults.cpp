#include "simulator/engine/tcp/segment_faults.hpp"

#include <algorithm>
#include <string>

#include "simulator/engine/network/wire.hpp"

namespace conclave {

namespace {

constexpr std::uint32_t kFirstAcknowledgement = 64;

/// Addresses the random words of one transmission: segments count from 0, and their acknowledgements from 64.
std::uint64_t packet_key(AgentId from, std::uint64_t burst, std::uint32_t position) {
  return mix(Envelope::identify(from, burst)) + position;
}

std::optional<DropReason> lost_to_outage(const Simulation& simulation, AgentId from, AgentId to,
                                         const Passage& passage) {
  const Agent &sender = simulation.agents[from], &receiver = simulation.agents[to];
  if (!simulation.topology.outages.any() || sender.host == receiver.host) return std::nullopt;
  return loss(simulation.topology, sender, receiver, passage);
}

/// A rule that selects any message in a segment applies to the segment.
Fate judge_segment(const Network& network, const TcpConnection& connection, const Burst& burst, std::uint32_t position,
                   Time leaves, Time left) {
  const LinkFaults& faults = network.link_faults;
  const LinkFaults::Packet packet{packet_key(burst.from, burst.number, position), burst.retransmission};

  // A probe has no message. The messages of a burst that was lost in a queue are no longer at the sender.
  const StreamRange range = burst.range_of_segment(position);
  if (range.size() == 0 || connection.has_completed(range))
    return faults.judge(nullptr, {burst.from, burst.to, 0, burst.sent, leaves, left}, packet);

  Fate worst;
  connection.each_message_in(range, [&](const TcpMessage& message) {
    const Fate fate = faults.judge(message.body.get(), message.id.envelope(burst.to, leaves, left), packet);
    if (fate.lost || (!worst.lost && fate.delay > worst.delay)) worst.sources = fate.sources;
    worst.delay = std::max(worst.delay, fate.delay);
    if (fate.lost) worst.lost = fate.lost;
  });
  return worst;
}

}  // namespace

BurstFate judge_burst(const Simulation& simulation, const TcpConnection& connection, const Burst& burst, Time start,
                      Duration latency) {
  BurstFate fate{.losses = {.left = burst.tail}};
  const Passage passage{burst.sent, start, burst.tail, burst.tail + latency};
  if (const auto off = lost_to_outage(simulation, burst.from, burst.to, passage)) {
    fate.losses = {(std::uint64_t{1} << burst.segments) - 1, *off, burst.tail};
    return fate;
  }
  if (!simulation.network.link_faults.any()) return fate;

  const Duration each = (burst.tail - start) / burst.segments;
  for (std::uint32_t i = 0; i < burst.segments; i++) {
    const Fate own = judge_segment(simulation.network, connection, burst, i, start + each * i, start + each * (i + 1));
    if (i == 0) fate.delay = own.delay;
    if (i == 0 && !own.lost) fate.delayed_by = own.sources;
    if (!own.lost) continue;
    fate.lost_to = own.sources;
    fate.losses.mask |= std::uint64_t{1} << i;
    fate.losses.reason = *own.lost;
  }
  return fate;
}

Fate judge_acknowledgement(const Simulation& simulation, const Burst& burst, Duration latency) {
  const Passage passage{burst.head, burst.head, burst.head, burst.head + latency};
  Fate fate{.lost = lost_to_outage(simulation, burst.to, burst.from, passage)};
  if (fate.lost == DropReason::host_off) return {};  // the sender is to learn of the reset
  if (fate.lost || !simulation.network.link_faults.any()) return fate;

  for (std::uint32_t i = 0; i < burst.arrived; i++) {
    fate =
        simulation.network.link_faults.judge(nullptr, {burst.to, burst.from, 0, burst.head},
                                             {packet_key(burst.from, burst.number, kFirstAcknowledgement + i), false});
    if (!fate.lost) break;
  }
  return fate;
}

Fate judge_datagram(const Simulation& simulation, const Burst& burst, Time start, Duration latency) {
  const TcpMessage& message = burst.messages.front();
  Fate fate;
  if (simulation.network.link_faults.any())
    fate = simulation.network.link_faults.judge(*message.body, message.id.envelope(burst.to, start, burst.tail));
  const Passage passage{burst.sent, start, burst.tail, burst.tail + latency};
  if (const auto off = lost_to_outage(simulation, burst.from, burst.to, passage)) return {.lost = off};
  return fate;
}

bool is_cut_at_trunk(const Simulation& simulation, const Burst& burst, const Trunk& trunk, Time from, Time until) {
  return is_link_off(simulation.topology.outages, trunk.link, from, until) ||
         is_cut_at_fat_pipe(simulation.topology, burst, from, until);
}

/// A fat pipe is no trunk, so its outage is one of the route that no trunk explains.
bool is_cut_at_fat_pipe(const Topology& topology, const Burst& burst, Time from, Time until) {
  const std::uint32_t from_zone = topology.destinations[index(burst.from)].zone;
  const std::uint32_t to_zone = topology.destinations[index(burst.to)].zone;
  const auto route = topology.outages.core_links.find({from_zone, to_zone});
  if (route == topology.outages.core_links.end() || !off_during(route->second, from, until)) return false;

  const RouteTable& routes = topology.routes;
  return (!routes.on_demand() && routes.trunks_between.empty()) ||
         std::ranges::none_of(routes.trunks_on_the_way(from_zone, to_zone), [&](std::uint32_t trunk) {
           return is_link_off(topology.outages, routes.trunks[trunk].link, from, until);
         });
}

bool is_spared(const LinkFaults& faults, const PlannedBurst& burst) {
  Envelope segment = burst.envelope;
  const Duration each = (segment.left - segment.leaves) / burst.segments;
  for (std::uint32_t i = 0; i < burst.segments; i++, segment.leaves += each) {
    segment.left = segment.leaves + each;
    if (!faults.spares(&burst.body, segment, packet_key(segment.from, burst.number, i))) return false;
  }
  return faults.spares(nullptr, {segment.to, segment.from, 0, burst.reaches},
                       packet_key(segment.from, burst.number, kFirstAcknowledgement));
}

}  // namespace conclave
