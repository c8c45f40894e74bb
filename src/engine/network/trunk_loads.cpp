#include "engine/network/trunk_loads.hpp"

#include <fmt/core.h>

#include <map>
#include <numeric>

namespace conclave {

void TrunkLoads::add(Simulation& simulation, const Agent& from, const Departure& departure, Time begins, Time ends) {
  const RouteTable& routes = simulation.routes;
  const std::uint32_t zone = routes.zone[from.host];
  if (loads_.size() < routes.trunks.size()) loads_.resize(routes.trunks.size());
  const auto add_copies = [&](std::uint32_t to, std::uint32_t copies) {
    Time first = begins, last = ends;
    if (!simulation.core_free.empty()) {  // they may have had to wait for something slower than the access link
      const auto& free = simulation.core_free[index(from.id)];
      if (const auto queue = free.find(to); queue != free.end() && queue->second > last) {
        last = queue->second;
        first = std::max(begins, last - copies * routes.between_zones(zone, to).rate.of(departure.bytes));
      }
    }
    const std::vector<std::uint32_t>& trunks = routes.trunks_on_the_way(zone, to);
    if (simulation.traffic) {
      for (const std::uint32_t trunk : trunks)
        simulation.traffic->over(trunk).add(first, last, copies * departure.bytes, simulation.traffic->now);
    }
    add(trunks, copies * departure.bytes, {first, last, simulation.stop_at});
  };
  if (departure.to.is_one() || departure.to.as_list()) {
    std::map<std::uint32_t, std::uint32_t> copies;
    departure.to.each(from.id, [&](AgentId id, std::uint32_t) {
      const Destination& to = simulation.destinations[index(id)];
      if (to.host != from.host) copies[to.zone]++;
    });
    for (const auto& [to, count] : copies) add_copies(to, count);
    return;
  }
  const AgentRange range = departure.to.as_range();
  const Audience& receivers = audience(simulation, range);
  for (std::uint32_t to = 0; to < routes.zones; to++) {
    const std::uint32_t copies = receivers.by_zone[to] - (to == zone && range.contains(from.id));
    if (copies > 0) add_copies(to, copies);
  }
}

void TrunkLoads::add_crossing(const Simulation& simulation, std::uint32_t trunk, std::uint64_t bytes, Time begins,
                              Time ends) {
  if (loads_.size() < simulation.routes.trunks.size()) loads_.resize(simulation.routes.trunks.size());
  add({&trunk, 1}, bytes, {begins, ends, simulation.stop_at});
}

const TrunkLoads::Audience& TrunkLoads::audience(const Simulation& simulation, const AgentRange& to) {
  for (const Audience& known : audiences_)
    if (known.to == to) return known;
  Audience fresh{to, std::vector<std::uint32_t>(simulation.routes.zones)};
  for (const AgentId id : to) fresh.by_zone[simulation.destinations[index(id)].zone]++;
  return audiences_.emplace_back(std::move(fresh));
}

void TrunkLoads::add(std::span<const std::uint32_t> trunks, std::uint64_t bytes, const Span& span) {
  if (span.begins >= span.until) return;
  while (std::min(span.ends, span.until).time_since_epoch() / slice_ >= std::int64_t{kSlices}) stretch_to(slice_ * 2);
  if (trunks.empty()) return;
  const std::int64_t first = span.begins.time_since_epoch() / slice_;
  const std::int64_t last = std::min(span.ends, span.until).time_since_epoch() / slice_;
  // Rounded up to each instant, not in each slice: so the sum of two is what one of twice the length has.
  const auto carried_by = [&](Time at) -> std::uint64_t {
    __extension__ using Wide = unsigned __int128;
    at = std::min(at, span.until);
    if (at <= span.begins) return 0;
    if (at >= span.ends) return bytes;
    return static_cast<std::uint64_t>(static_cast<Wide>(bytes) * (at - span.begins).count() /
                                      (span.ends - span.begins).count());
  };
  std::uint64_t before = 0;
  for (std::int64_t i = first; i <= last; i++) {
    const std::uint64_t by_now = i < last ? carried_by(Time(slice_ * (i + 1))) : carried_by(span.until);
    for (const std::uint32_t trunk : trunks) loads_[trunk][static_cast<std::size_t>(i)] += by_now - before;
    before = by_now;
  }
}

void TrunkLoads::add(const TrunkLoads& other) {
  TrunkLoads added = other;
  loads_.resize(std::max(loads_.size(), added.loads_.size()));
  stretch_to(std::max(slice_, added.slice_));
  added.stretch_to(slice_);
  for (std::size_t trunk = 0; trunk < added.loads_.size(); trunk++)
    for (std::size_t slice = 0; slice < kSlices; slice++) loads_[trunk][slice] += added.loads_[trunk][slice];
}

void TrunkLoads::stretch_to(Duration slice) {
  for (; slice_ < slice; slice_ *= 2) {
    for (Slices& slices : loads_) {
      for (std::size_t i = 0; i < kSlices / 2; i++) slices[i] = slices[2 * i] + slices[2 * i + 1];
      std::fill(slices.begin() + kSlices / 2, slices.end(), 0);
    }
  }
}

double TrunkLoads::peak(std::size_t trunk, double bytes_per_second) const {
  const std::uint64_t most = *std::max_element(loads_[trunk].begin(), loads_[trunk].end());
  return static_cast<double>(most) / (bytes_per_second * seconds(slice_));
}

std::vector<TrunkUse> TrunkLoads::uses(const std::vector<Trunk>& trunks, Time until) const {
  std::vector<TrunkUse> uses;
  for (std::size_t trunk = 0; trunk < loads_.size(); trunk++) {
    if (trunks[trunk].host != Trunk::kShared) continue;
    const std::uint64_t bytes = std::accumulate(loads_[trunk].begin(), loads_[trunk].end(), std::uint64_t{0});
    const double possible = trunks[trunk].bytes_per_second * seconds(until.time_since_epoch());
    uses.push_back(
        {trunks[trunk].link, static_cast<double>(bytes) / possible, peak(trunk, trunks[trunk].bytes_per_second)});
  }
  return uses;
}

void TrunkLoads::report(const std::vector<Trunk>& trunks, std::vector<std::string>& warnings) const {
  for (std::size_t trunk = 0; trunk < loads_.size(); trunk++) {
    const double load = peak(trunk, trunks[trunk].bytes_per_second);
    if (load <= 1 || trunks[trunk].host != Trunk::kShared) continue;
    warnings.push_back(fmt::format(
        "link `{}` was asked for {:.1f} times what it can carry, within {}, and messages did not wait for it: "
        "with `network: {{ model: flow }}` they share it",
        trunks[trunk].link, load, text(slice_)));
  }
}

}  // namespace conclave
