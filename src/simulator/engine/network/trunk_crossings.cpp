#include "simulator/engine/network/trunk_crossings.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace conclave {

namespace {

/// The part of `bytes` that has left before `stop`, if they leave evenly.
std::uint64_t bytes_left_before(Time stop, std::uint64_t bytes, TimeWindow leaving) {
  if (stop >= leaving.until) return bytes;
  if (stop <= leaving.from) return 0;
  __extension__ using Wide = unsigned __int128;
  return static_cast<std::uint64_t>(Wide{bytes} * (stop - leaving.from).count() /
                                    (leaving.until - leaving.from).count());
}

}  // namespace

void TrunkCrossings::add(Simulation& simulation, const Agent& from, const Departure& departure, Time begins,
                         Time ends) {
  const RouteTable& routes = simulation.topology.routes;
  const std::uint32_t zone = routes.zone[from.host];
  if (in_slice_.size() < routes.trunks.size()) in_slice_.resize(routes.trunks.size());
  if (departure.id.departed >= slice_begins_ + kLoadSlice) {
    close_slice();
    slice_begins_ = departure.id.departed - departure.id.departed.time_since_epoch() % kLoadSlice;
  }

  const auto add_copies = [&](std::uint32_t to, std::uint32_t copies) {
    const std::vector<std::uint32_t>& trunks = routes.trunks_on_the_way(zone, to);
    if (trunks.empty()) return;
    const bool counts_for_flows = simulation.network.traffic && departure.bytes <= kOnePacketBytes;
    add_to_zone(simulation, from, {to, trunks, copies, departure.bytes, {begins, ends}, counts_for_flows});
  };

  if (departure.to.is_one() || departure.to.as_list()) {
    zones_.clear();
    departure.to.each(from.id, [&](AgentId id, std::uint32_t) {
      const Destination& to = simulation.topology.destinations[index(id)];
      if (to.host != from.host) zones_.push_back(to.zone);
    });
    std::sort(zones_.begin(), zones_.end());
    for (auto first = zones_.begin(); first != zones_.end();) {
      const auto end = std::upper_bound(first, zones_.end(), *first);
      add_copies(*first, static_cast<std::uint32_t>(end - first));
      first = end;
    }
    return;
  }

  const AgentRange range = departure.to.as_range();
  const Audience& receivers = audience(simulation.topology, range);
  for (std::uint32_t to = 0; to < routes.zones; to++) {
    const std::uint32_t copies = receivers.by_zone[to] - (to == zone && range.contains(from.id));
    if (copies > 0) add_copies(to, copies);
  }
}

[[gnu::always_inline]] inline void TrunkCrossings::add_to_zone(Simulation& simulation, const Agent& from,
                                                               const CopiesToZone& copies) {
  const RouteTable& routes = simulation.topology.routes;
  TimeWindow crossing = copies.leaving;
  if (!simulation.network.core_queues.empty()) {  // they may have had to wait for something slower than the access link
    if (const Time free = simulation.network.core_queues[index(from.id)].free_at(copies.zone); free > crossing.until) {
      const SerialisationRate core = routes.between_zones(routes.zone[from.host], copies.zone).rate;
      crossing = {std::max(crossing.from, free - copies.count * core.of(copies.bytes_each)), free};
    }
  }

  if (simulation.network.link_faults.cuts(from.id) || simulation.topology.changing_links.any())
    return add_at_changing_rates(simulation, from, copies, crossing.until);
  add_part(simulation, from, copies, crossing);
}

/// The copies have crossed at `through`. Each period of the sender's rate gives a part, which queues behind the others.
void TrunkCrossings::add_at_changing_rates(Simulation& simulation, const Agent& from, const CopiesToZone& copies,
                                           Time through) {
  const auto [begins, ends] = copies.leaving;
  const SerialisationRate core =
      simulation.topology.routes.between_zones(simulation.topology.routes.zone[from.host], copies.zone).rate;
  const std::uint64_t bytes = copies.count * copies.bytes_each;
  Time free = std::exchange(crossed_[{from.id, copies.zone}], through);
  free = std::min(free, through - copies.count * core.of(copies.bytes_each));  // a stop may have emptied the queue

  const LinkRate uplink = simulation.network.uplink_rate(simulation.topology, from);
  if (uplink.is_steady(begins, ends)) return add_part(simulation, from, copies, {std::max(begins, free), through});

  const double all = std::max(1.0, static_cast<double>(uplink.parts_between(begins, ends)));
  for (Time time = begins; time < ends;) {
    const Time until = std::min(uplink.at(time).until, ends);
    const double share = static_cast<double>(uplink.parts_between(time, until)) / all;
    const auto part = static_cast<std::uint64_t>(std::llround(share * static_cast<double>(bytes)));

    const Time enters = std::max(time, free);
    free = std::max(until == ends ? through : until, enters + core.of(part));
    add_part(simulation, from, {copies.zone, copies.trunks, 1, part, {time, until}, copies.counts_for_flows},
             {enters, free});
    time = until;
  }
}

[[gnu::always_inline]] inline void TrunkCrossings::add_part(Simulation& simulation, const Agent& from,
                                                            const CopiesToZone& part, TimeWindow crossing) {
  auto [begins, ends] = crossing;
  std::uint64_t bytes = part.count * part.bytes_each;
  if (part.counts_for_flows)
    for (const std::uint32_t trunk : part.trunks)
      simulation.network.traffic->over(trunk).add({begins, ends, bytes, {from.id, ends}},
                                                  simulation.network.traffic->now);

  // Only what has left the host before its outage reaches the trunks.
  if (const Time outage = simulation.topology.next_outage(from); outage < ends) {
    if (outage <= begins) return;
    bytes = bytes_left_before(outage, bytes, crossing);
    ends = outage;
  }

  const bool summed = begins >= slice_begins_ &&
                      ends < std::min(slice_begins_ + kLoadSlice, simulation.ending.stop_at()) &&
                      simulation.topology.has_constant_trunks();
  for (const std::uint32_t trunk : part.trunks) {
    if (!summed) {
      crossings_.push_back({trunk, bytes, begins, ends});
      continue;
    }
    if (in_slice_[trunk] == 0) touched_.push_back(trunk);
    in_slice_[trunk] += bytes;
  }
}

void TrunkCrossings::take_back(const Topology& topology, const Agent& from, AgentId to, std::uint64_t bytes,
                               TimeWindow leaving, Time crash) {
  const RouteTable& routes = topology.routes;
  const Destination& there = topology.destinations[index(to)];
  if (routes.trunks.empty() || there.host == from.host) return;

  const std::uint64_t unsent = bytes - bytes_left_before(crash, bytes, leaving);
  for (const std::uint32_t trunk : routes.trunks_on_the_way(routes.zone[from.host], there.zone))
    crossings_.push_back({trunk, unsent, std::max(leaving.from, crash), leaving.until, true});
}

void TrunkCrossings::close_slice() {
  for (const std::uint32_t trunk : touched_)
    crossings_.push_back({trunk, std::exchange(in_slice_[trunk], 0), slice_begins_, slice_begins_ + Duration(1)});
  touched_.clear();
}

std::vector<TrunkCrossing> TrunkCrossings::take() {
  close_slice();
  return std::exchange(crossings_, {});
}

const TrunkCrossings::Audience& TrunkCrossings::audience(const Topology& topology, const AgentRange& to) {
  for (const Audience& known : audiences_)
    if (known.to == to) return known;
  Audience fresh{to, std::vector<std::uint32_t>(topology.routes.zones)};
  for (const AgentId id : to) fresh.by_zone[topology.destinations[index(id)].zone]++;
  return audiences_.emplace_back(std::move(fresh));
}

}  // namespace conclave
