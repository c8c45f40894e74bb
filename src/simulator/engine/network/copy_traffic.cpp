#include "simulator/engine/network/copy_traffic.hpp"

#include <vector>

#include "simulator/engine/network/wire.hpp"

namespace conclave {

namespace {

LinkTraffic::Source source_of(const Agent& from, const CopyOnRoute& copy) {
  return {from.id, copy.enters_core + copy.feed.lasts};
}

/// What all crossings of one copy on one link have in common.
struct CountedCopy {
  LinkTraffic::Source source;
  Duration latency;
  Time now;

  /// Adds the copy as it would cross a link of this rate if that were idle.
  void add_to(LinkTraffic& traffic, const Inflow& inflow, const LinkRate& rate) const {
    thread_local std::vector<Inflow::Part> parts;  // It only saves an allocation for each copy.
    inflow.divide_on_idle_link(rate, parts);
    for (const Inflow::Part& part : parts) traffic.add({part.begins, part.ends, part.bytes, source, latency}, now);
  }
};

/// The packet counts as a burst at its end.
void count_packet_at_receiver(Simulation& simulation, const Agent& from, const Agent& to, const CopyOnRoute& copy) {
  Time last_bit = copy.tail;
  Duration takes = simulation.topology.routes.access[to.host].down.of(copy.bytes);
  if (simulation.network.link_faults.cuts()) {
    const LinkRate rate = simulation.network.downlink_rate(simulation.topology, to);
    const Inflow inflow = inflow_of(simulation, from.id, to, copy.bytes, copy.feed, copy.tail);
    last_bit = inflow.last_bit(rate);
    takes = rate.crossing(copy.bytes, inflow.first_bit());
  }

  simulation.network.traffic->down[to.host].add({last_bit - takes, last_bit, copy.bytes, source_of(from, copy)},
                                                simulation.network.traffic->now);
}

void count_before_receiver(Simulation& simulation, const Agent& from, const Agent& to, const CopyOnRoute& copy) {
  MessageTraffic& traffic = *simulation.network.traffic;
  const RouteTable& routes = simulation.topology.routes;
  const CountedCopy counted{source_of(from, copy), routes.latency(from.host, to.host), traffic.now};
  const LinkRate instant(SerialisationRate::instant());
  const LinkRate uplink = simulation.network.uplink_rate(simulation.topology, from);

  counted.add_to(traffic.up[from.host], {copy.bytes, copy.enters_uplink, {}, instant}, uplink);

  if (routes.trunks.empty()) return;
  for (const std::uint32_t trunk : routes.trunks_on_the_way(routes.zone[from.host], routes.zone[to.host])) {
    // The feed allows for all core links. If this one changes its rate meanwhile, it sets the copy's pace itself.
    const LinkRate rate = simulation.topology.changing_links.rate_of(routes.trunks[trunk]);
    const bool is_steady = rate.is_steady(copy.enters_core, copy.enters_core + copy.feed.lasts);
    const Feed feed = is_steady ? copy.feed : Feed{uplink.crossing(copy.bytes, copy.enters_uplink)};
    counted.add_to(traffic.over(trunk), {copy.bytes, copy.enters_core, feed, uplink}, rate);
  }
}

}  // namespace

void count_copy(Simulation& simulation, const Agent& from, const CopyOnRoute& copy) {
  const Agent& to = simulation.agents[copy.to];
  if (from.host == to.host) return;

  const bool is_packet = copy.bytes <= kOnePacketBytes;
  if (!is_packet) count_before_receiver(simulation, from, to, copy);
  if (copy.tail == kNever) return;

  if (is_packet) {
    count_packet_at_receiver(simulation, from, to, copy);
  } else {
    const Inflow inflow = inflow_of(simulation, from.id, to, copy.bytes, copy.feed, copy.tail);
    const CountedCopy counted{source_of(from, copy), {}, simulation.network.traffic->now};
    counted.add_to(simulation.network.traffic->down[to.host], inflow,
                   simulation.network.downlink_rate(simulation.topology, to));
  }
}

}  // namespace conclave
