#include "simulator/engine/network/trunk_crossings.hpp"

#include <algorithm>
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

void TrunkCrossings::add(const Simulation& simulation, const TrunkCrossing& crossing) {
  if (crossing.bytes == 0) return;
  if (crossing.begins >= slice_begins_ + kLoadSlice) {
    close_slice();
    slice_begins_ = crossing.begins - crossing.begins.time_since_epoch() % kLoadSlice;
  }

  const bool is_summed = crossing.begins >= slice_begins_ &&
                         crossing.ends < std::min(slice_begins_ + kLoadSlice, simulation.ending.stop_at()) &&
                         simulation.topology.has_constant_trunks();
  if (!is_summed) return crossings_.push_back(crossing);

  if (in_slice_.size() <= crossing.trunk) in_slice_.resize(simulation.topology.routes.trunks.size());
  if (in_slice_[crossing.trunk] == 0) touched_.push_back(crossing.trunk);
  in_slice_[crossing.trunk] += crossing.bytes;
}

void TrunkCrossings::add(const Simulation& simulation, const Agent& from, const Departure& departure, Time begins,
                         Time ends) {
  if (departure.to.is_one() || departure.to.as_list()) {
    return departure.to.each(from.id, [&](AgentId id, std::uint32_t) {
      const Destination& to = simulation.topology.destinations[index(id)];
      if (to.host != from.host) add_to_zone(simulation, from, to.zone, departure.bytes, {begins, ends});
    });
  }

  const RouteTable& routes = simulation.topology.routes;
  const AgentRange range = departure.to.as_range();
  const Audience& receivers = audience(simulation.topology, range);
  for (std::uint32_t to = 0; to < routes.zones; to++) {
    const std::uint32_t copies = receivers.by_zone[to] - (to == routes.zone[from.host] && range.contains(from.id));
    if (copies > 0) add_to_zone(simulation, from, to, copies * departure.bytes, {begins, ends});
  }
}

void TrunkCrossings::add_to_zone(const Simulation& simulation, const Agent& from, std::uint32_t zone,
                                 std::uint64_t bytes, TimeWindow leaving) {
  // Only what has left the host before its outage reaches the trunks.
  if (const Time outage = simulation.topology.next_outage(from); outage < leaving.until) {
    if (outage <= leaving.from) return;
    bytes = bytes_left_before(outage, bytes, leaving);
    leaving.until = outage;
  }

  const RouteTable& routes = simulation.topology.routes;
  for (const std::uint32_t trunk : routes.trunks_on_the_way(routes.zone[from.host], zone))
    add(simulation, {trunk, bytes, leaving.from, leaving.until});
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
