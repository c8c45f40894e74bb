#include "engine/network/copy_traffic.hpp"

#include <vector>

#include "engine/network/wire.hpp"

namespace conclave {

namespace {

/// Adds a copy as it would cross a link of this rate if that were idle.
void add_inflow(LinkTraffic& traffic, const Inflow& inflow, const LinkRate& rate, Duration latency, Time now) {
  thread_local std::vector<Inflow::Part> parts;  // It only saves an allocation for each copy.
  inflow.divide_on_idle_link(rate, parts);
  for (const Inflow::Part& part : parts) traffic.add({part.begins, part.ends, part.bytes, latency}, now);
}

/// The packet counts as a burst at its end.
void count_packet_at_receiver(Simulation& simulation, const Agent& from, const Agent& to, const CopyOnRoute& copy) {
  Time last_bit = copy.tail;
  Duration takes = simulation.routes.access[to.host].down.of(copy.bytes);
  if (simulation.link_faults.cuts()) {
    const LinkRate rate = simulation.downlink_rate(to);
    const Inflow inflow = inflow_of(simulation, from.id, to, copy.bytes, copy.feed, copy.tail);
    last_bit = inflow.last_bit(rate);
    takes = rate.crossing(copy.bytes, inflow.first_bit());
  }

  simulation.traffic->down[to.host].add({last_bit - takes, last_bit, copy.bytes}, simulation.traffic->now);
}

void count_before_receiver(Simulation& simulation, const Agent& from, const Agent& to, const CopyOnRoute& copy) {
  MessageTraffic& traffic = *simulation.traffic;
  const RouteTable& routes = simulation.routes;
  const Duration latency = routes.latency(from.host, to.host);
  const LinkRate instant(SerialisationRate::instant());
  const LinkRate uplink = simulation.uplink_rate(from);

  add_inflow(traffic.up[from.host], {copy.bytes, copy.enters_uplink, {}, instant}, uplink, latency, traffic.now);

  if (routes.trunks.empty()) return;
  for (const std::uint32_t trunk : routes.trunks_on_the_way(routes.zone[from.host], routes.zone[to.host])) {
    // The feed allows for all core links. If this one changes its rate meanwhile, it sets the copy's pace itself.
    const LinkRate rate = simulation.changing_links.rate_of(routes.trunks[trunk]);
    const bool is_steady = rate.is_steady(copy.enters_core, copy.enters_core + copy.feed.lasts);
    const Feed feed = is_steady ? copy.feed : Feed{uplink.crossing(copy.bytes, copy.enters_uplink)};
    add_inflow(traffic.over(trunk), {copy.bytes, copy.enters_core, feed, uplink}, rate, latency, traffic.now);
  }
}

}  // namespace

void count_copy(Simulation& simulation, const Agent& from, const CopyOnRoute& copy) {
  const Agent& to = simulation.agents[index(copy.to)];
  if (from.host == to.host) return;

  const bool is_packet = copy.bytes <= kOnePacketBytes;
  if (!is_packet) count_before_receiver(simulation, from, to, copy);
  if (copy.tail == kNever) return;

  if (is_packet) {
    count_packet_at_receiver(simulation, from, to, copy);
  } else {
    const Inflow inflow = inflow_of(simulation, from.id, to, copy.bytes, copy.feed, copy.tail);
    add_inflow(simulation.traffic->down[to.host], inflow, simulation.downlink_rate(to), {}, simulation.traffic->now);
  }
}

}  // namespace conclave
