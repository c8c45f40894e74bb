#include "simulator/engine/queues/link_paths.hpp"

#include <algorithm>
#include <set>
#include <vector>

namespace conclave {

namespace {

/// The rate at which the hosts of each zone can send together, in bytes per second.
std::vector<double> sending_rates_of_zones(const Topology& topology) {
  const RouteTable& routes = topology.routes;
  std::vector<double> rates(routes.zones);
  std::vector<char> is_counted(routes.access.size());
  for (const Destination& each : topology.destinations) {
    if (routes.has_card(each.host) && is_counted[each.host]) continue;
    is_counted[each.host] = true;
    const SerialisationRate up = routes.access[each.host].up;
    rates[each.zone] += up == SerialisationRate::instant() ? 1e300 : up.bytes_per_second();
  }
  return rates;
}

/// A trunk needs no queue if the links that feed it are together no faster than it is.
void find_fillable_trunks(Topology& topology) {
  constexpr double kRounding = 1 + 1e-6;
  RouteTable& routes = topology.routes;

  // A feeder is a trunk, or a zone with its number after those of the trunks.
  std::vector<std::set<std::size_t>> feeders(routes.trunks.size());
  for (std::size_t pair = 0; pair < routes.trunks_between.size(); pair++) {
    std::size_t feeder = routes.trunks.size() + pair / routes.zones;
    for (const std::uint32_t trunk : routes.trunks_between[pair]) feeders[trunk].insert(std::exchange(feeder, trunk));
  }

  const std::vector<double> of_zones = sending_rates_of_zones(topology);
  for (std::size_t place = 0; place < routes.trunks.size(); place++) {
    Trunk& trunk = routes.trunks[place];
    if (trunk.host != Trunk::kShared) continue;

    double fed = 0;
    for (const std::size_t feeder : feeders[place])
      fed += feeder < feeders.size() ? routes.trunks[feeder].bytes_per_second : of_zones[feeder - feeders.size()];
    trunk.has_queue = fed > trunk.bytes_per_second * kRounding || topology.changing_links.changes_rate(trunk);
  }
}

}  // namespace

void find_shared_queues(Topology& topology) {
  RouteTable& routes = topology.routes;
  routes.meets_shared_queue.assign(routes.access.size(), true);
  if (routes.on_demand()) return;

  find_fillable_trunks(topology);
  routes.least_down_latency.assign(routes.zones, kLongestDuration);
  for (const Destination& each : topology.destinations)
    routes.least_down_latency[each.zone] = std::min(routes.least_down_latency[each.zone], each.down_latency);
  if (!routes.cards.empty() || topology.changing_links.any()) return;

  std::vector<char> zone_meets_queue(routes.zones);
  for (std::size_t pair = 0; pair < routes.trunks_between.size(); pair++)
    for (const std::uint32_t trunk : routes.trunks_between[pair])
      if (routes.trunks[trunk].has_queue) zone_meets_queue[pair / routes.zones] = true;
  for (const Destination& each : topology.destinations)
    routes.meets_shared_queue[each.host] = zone_meets_queue[each.zone] || routes.narrow(each.host);
}

std::span<const std::uint32_t> trunks_between(const Topology& topology, AgentId from, AgentId to) {
  const RouteTable& routes = topology.routes;
  if (!routes.on_demand() && routes.trunks_between.empty()) return {};
  return routes.trunks_on_the_way(topology.destinations[index(from)].zone, topology.destinations[index(to)].zone);
}

bool has_slow_fat_pipe(const Topology& topology, AgentId from, AgentId to) {
  const RouteTable& routes = topology.routes;
  const Destination &sender = topology.destinations[index(from)], &receiver = topology.destinations[index(to)];
  if (!routes.narrow(sender.host)) return false;
  if (topology.changing_links.any() && topology.changing_links.changes_fat_pipe(routes, sender.zone, receiver.zone))
    return true;

  SerialisationRate others = routes.access[sender.host].up;
  for (const std::uint32_t trunk : trunks_between(topology, from, to))
    others = slower(others, routes.trunks[trunk].rate);
  return slower(others, routes.between_zones(sender.zone, receiver.zone).rate) != others;
}

bool has_slower_receiver(const Topology& topology, AgentId from, AgentId to) {
  const SerialisationRate up = topology.routes.access[topology.destinations[index(from)].host].up;
  return slower(up, topology.destinations[index(to)].down) != up;
}

void move_to_next_queue(const Topology& topology, LinkParcel& parcel) {
  const RouteTable& routes = topology.routes;
  const Destination& from = topology.destinations[index(parcel.id.from)];
  const Destination& to = topology.destinations[index(parcel.to)];
  const Duration up_latency = routes.access[from.host].up_latency;
  const Duration core_latency = routes.between_zones(from.zone, to.zone).latency;
  const Duration least_down = routes.on_demand() ? Duration() : routes.least_down_latency[to.zone];

  const auto enter = [&](std::uint32_t link, Duration latency_before) {
    const Duration latest = up_latency + core_latency + least_down - routes.remote_lookahead;
    parcel.link = link;
    parcel.latency_before = latency_before;
    parcel.position = std::max(parcel.position, std::min(latency_before, latest));
  };

  if (parcel.next_hop == 0) {
    parcel.next_hop++;
    parcel.latency_after = up_latency;
    if (routes.has_card(from.host)) return enter(routes.cards[from.host].up, {});
  }

  const std::span<const std::uint32_t> trunks = trunks_between(topology, parcel.id.from, parcel.to);
  while (parcel.next_hop <= trunks.size()) {
    const std::uint32_t trunk = trunks[parcel.next_hop++ - 1U];
    const Duration before = std::exchange(parcel.latency_after, parcel.latency_after + routes.trunks[trunk].latency);
    if (routes.trunks[trunk].has_queue) return enter(trunk, before);
  }

  if (parcel.next_hop == trunks.size() + 1) {
    parcel.next_hop++;
    if (has_slow_fat_pipe(topology, parcel.id.from, parcel.to))
      return enter(kAtFatPipe, std::max(parcel.latency_before, up_latency));
  }
  if (parcel.next_hop == trunks.size() + 2) {
    parcel.next_hop++;
    if (routes.has_card(to.host)) return enter(routes.cards[to.host].down, up_latency + core_latency);
  }
  parcel.link = kAtExit;
}

void move_to_receiver(const Topology& topology, LinkParcel& parcel) {
  const Destination& from = topology.destinations[index(parcel.id.from)];
  const Destination& to = topology.destinations[index(parcel.to)];
  parcel.position = topology.routes.latency(from.host, to.host) + parcel.delay;
  if (topology.changing_links.any())
    parcel.position += topology.changing_links.way({from.host, from.zone, to.host, to.zone}, parcel.head).longer;
  if (parcel.radio) parcel.position += parcel.radio->fate.delay;
}

void wait_for_slower_receiver(const Topology& topology, LinkParcel& parcel) {
  const Time received = parcel.head + topology.destinations[index(parcel.to)].down.of(parcel.size);
  parcel.position += std::max(received - parcel.left, Duration::zero());
}

}  // namespace conclave
