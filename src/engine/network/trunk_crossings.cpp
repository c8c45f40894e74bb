#include "engine/network/trunk_crossings.hpp"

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

Time next_outage_of(const Simulation& simulation, const Agent& agent) {
  if (!simulation.outages.any()) return kNever;
  const OutageList& outages = simulation.outages.of_host(agent.host);
  return agent.outage < outages.size() ? outages[agent.outage].from : kNever;
}

}  // namespace

void TrunkCrossings::add(Simulation& simulation, const Agent& from, const Departure& departure, Time begins,
                         Time ends) {
  const RouteTable& routes = simulation.routes;
  const std::uint32_t zone = routes.zone[from.host];
  if (in_slice_.size() < routes.trunks.size()) in_slice_.resize(routes.trunks.size());
  if (departure.id.departed >= slice_begins_ + kLoadSlice) {
    close_slice();
    slice_begins_ = departure.id.departed - departure.id.departed.time_since_epoch() % kLoadSlice;
  }
  const auto add_copies = [&](std::uint32_t to, std::uint32_t copies) {
    const std::vector<std::uint32_t>& trunks = routes.trunks_on_the_way(zone, to);
    if (trunks.empty()) return;
    Time first = begins, last = ends;
    if (!simulation.core_free.empty()) {  // they may have had to wait for something slower than the access link
      const auto& free = simulation.core_free[index(from.id)];
      if (const auto queue = free.find(to); queue != free.end() && queue->second > last) {
        last = queue->second;
        first = std::max(begins, last - copies * routes.between_zones(zone, to).rate.of(departure.bytes));
      }
    }
    if (simulation.traffic) {
      for (const std::uint32_t trunk : trunks)
        simulation.traffic->over(trunk).add(first, last, copies * departure.bytes, simulation.traffic->now);
    }
    const std::uint64_t bytes = copies * departure.bytes;
    const Time outage = next_outage_of(simulation, from);
    if (outage >= ends) return add(trunks, bytes, first, last, simulation.stop_at);

    // Only what has left the host before its outage reaches the trunks.
    if (outage <= begins) return;
    const Duration shortened(std::llround(static_cast<double>((last - first).count()) *
                                          (seconds(outage - begins) / seconds(ends - begins))));
    add(trunks, bytes_left_before(outage, bytes, {begins, ends}), first, first + shortened, simulation.stop_at);
  };
  if (departure.to.is_one() || departure.to.as_list()) {
    zones_.clear();
    departure.to.each(from.id, [&](AgentId id, std::uint32_t) {
      const Destination& to = simulation.destinations[index(id)];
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
  const Audience& receivers = audience(simulation, range);
  for (std::uint32_t to = 0; to < routes.zones; to++) {
    const std::uint32_t copies = receivers.by_zone[to] - (to == zone && range.contains(from.id));
    if (copies > 0) add_copies(to, copies);
  }
}

void TrunkCrossings::add(std::span<const std::uint32_t> trunks, std::uint64_t bytes, Time begins, Time ends,
                         Time stop_at) {
  const bool summed = begins >= slice_begins_ && ends < std::min(slice_begins_ + kLoadSlice, stop_at);
  for (const std::uint32_t trunk : trunks) {
    if (!summed) {
      crossings_.push_back({trunk, bytes, begins, ends});
      continue;
    }
    if (in_slice_[trunk] == 0) touched_.push_back(trunk);
    in_slice_[trunk] += bytes;
  }
}

void TrunkCrossings::take_back(const Simulation& simulation, const Agent& from, AgentId to, std::uint64_t bytes,
                               TimeWindow leaving, Time crash) {
  const RouteTable& routes = simulation.routes;
  const Destination& there = simulation.destinations[index(to)];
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

const TrunkCrossings::Audience& TrunkCrossings::audience(const Simulation& simulation, const AgentRange& to) {
  for (const Audience& known : audiences_)
    if (known.to == to) return known;
  Audience fresh{to, std::vector<std::uint32_t>(simulation.routes.zones)};
  for (const AgentId id : to) fresh.by_zone[simulation.destinations[index(id)].zone]++;
  return audiences_.emplace_back(std::move(fresh));
}

}  // namespace conclave
