#include "simulator/engine/network/changing_links.hpp"

#include <algorithm>
#include <cmath>

#include "simulator/engine/platform/profiles.hpp"
#include "simulator/engine/platform/route_table.hpp"

namespace conclave {

ChangingLinks::ChangingLinks(const Profiles& profiles) {
  const auto called = [this](const std::string& name) -> Link& {
    const auto [known, fresh] = names_.try_emplace(name, static_cast<std::uint32_t>(links_.size()));
    if (fresh) links_.emplace_back().name = name;
    return links_[known->second];
  };
  const auto less = [](const Profiles::Change& a, const Profiles::Change& b) { return a.value < b.value; };

  for (const auto& [name, changes] : profiles.latencies) {
    Link& link = called(name);
    link.least_latency = std::min_element(changes.begin(), changes.end(), less)->value;
    for (const Profiles::Change& change : changes) {
      const double longer_ns = (change.value - link.least_latency) * 1e9;
      const bool bearable = longer_ns < static_cast<double>(kLongestDuration.count());
      link.longer.emplace_back(change.from, bearable ? Duration(std::llround(longer_ns)) : kLongestDuration);
      if (change.from > kStartOfRun) latency_changes_.insert(change.from);
    }
  }

  for (const auto& [name, changes] : profiles.rates) {
    Link& link = called(name);
    link.most_bandwidth = std::max_element(changes.begin(), changes.end(), less)->value;
    for (const Profiles::Change& change : changes) {
      if (!link.rates.empty()) link.rates.back().until = change.from;
      link.rates.push_back({change.from, kNever, SerialisationRate(std::max(change.value * 8, kBandwidthMin))});
    }
  }
}

const ChangingLinks::Link* ChangingLinks::find(const std::string& link) const {
  const auto known = names_.find(link);
  return known == names_.end() ? nullptr : &links_[known->second];
}

double ChangingLinks::least_latency(const std::string& link, double now) const {
  const Link* known = find(link);
  return known && known->least_latency >= 0 ? known->least_latency : now;
}

double ChangingLinks::most_bandwidth(const std::string& link, double now) const {
  const Link* known = find(link);
  return known && known->most_bandwidth > 0 ? known->most_bandwidth : now;
}

LinkRate ChangingLinks::rate_of(const Trunk& trunk) const {
  const SerialisationRate best(8 * trunk.bytes_per_second);
  const Link* known = find(trunk.link);
  return known ? LinkRate(best, known->rates) : LinkRate(best);
}

void ChangingLinks::carry(const std::map<std::string, LinkUse>& uses) {
  for (const auto& [name, place] : names_) {
    const auto use = uses.find(name);
    if (use == uses.end()) continue;
    if (!links_[place].longer.empty()) {
      for (const std::uint32_t host : use->second.up) up_[host].push_back(place);
      for (const std::uint32_t host : use->second.down) down_[host].push_back(place);
    }
    for (const auto& [from, to] : use->second.zone_pairs) between_[RouteTable::pair(from, to)].push_back(place);
  }
}

SerialisationRate ChangingLinks::slowest_from(std::uint32_t zone) const {
  SerialisationRate slowest = SerialisationRate::instant();
  for (auto way = between_.lower_bound(RouteTable::pair(zone, 0)); way != between_.end() && way->first >> 32 == zone;
       ++way)
    for (const std::uint32_t place : way->second)
      for (const auto& [from, until, rate] : links_[place].rates) slowest = slower(slowest, rate);
  return slowest;
}

template <class Value>
Value ChangingLinks::value_at(const Steps<Value>& steps, Time at) {
  const auto after = std::upper_bound(steps.begin(), steps.end(), at,
                                      [](Time wanted, const auto& step) { return wanted < step.first; });
  return after == steps.begin() ? Value{} : std::prev(after)->second;
}

ChangingLinks::Way ChangingLinks::way(const Ends& hosts, Time at) const {
  const auto places = [](const auto& all, auto key) -> const Places& {
    static const Places kNone;
    const auto found = all.find(key);
    return found == all.end() ? kNone : found->second;
  };

  Way way;
  for (const std::uint32_t place : places(between_, RouteTable::pair(hosts.from_zone, hosts.to_zone))) {
    way.longer += value_at(links_[place].longer, at);
    way.rate = LinkRate(way.rate, links_[place].rates).at(at).rate;
  }
  for (const std::uint32_t place : places(up_, hosts.from)) way.longer += value_at(links_[place].longer, at);
  for (const std::uint32_t place : places(down_, hosts.to)) way.longer += value_at(links_[place].longer, at);
  return way;
}

void ChangingLinks::read_rates_between(std::uint32_t from_zone, std::uint32_t to_zone,
                                       std::vector<LinkRate>& rates) const {
  rates.clear();
  const auto route = between_.find(RouteTable::pair(from_zone, to_zone));
  if (route == between_.end()) return;
  for (const std::uint32_t place : route->second) rates.emplace_back(SerialisationRate::instant(), links_[place].rates);
}

/// Every other link of a core is a trunk.
template <class Visit>
void ChangingLinks::each_fat_pipe(const RouteTable& routes, std::uint32_t from_zone, std::uint32_t to_zone,
                                  const Visit& visit) const {
  const auto route = between_.find(RouteTable::pair(from_zone, to_zone));
  if (route == between_.end()) return;
  for (const std::uint32_t place : route->second)
    if (const Link& link = links_[place]; !link.rates.empty() && !routes.trunk_places.contains(link.name))
      visit(LinkRate(SerialisationRate::instant(), link.rates));
}

bool ChangingLinks::changes_fat_pipe(const RouteTable& routes, std::uint32_t from_zone, std::uint32_t to_zone) const {
  bool changes = false;
  each_fat_pipe(routes, from_zone, to_zone, [&](const LinkRate&) { changes = true; });
  return changes;
}

Duration ChangingLinks::crossing_of_fat_pipes(const RouteTable& routes, std::uint32_t from_zone, std::uint32_t to_zone,
                                              std::uint64_t bytes, Time begins) const {
  Duration longest{};
  each_fat_pipe(routes, from_zone, to_zone,
                [&](const LinkRate& rate) { longest = std::max(longest, rate.crossing(bytes, begins)); });
  return longest;
}

}  // namespace conclave
