#include "simulator/engine/setup/link_sharing.hpp"

#include <algorithm>
#include <cmath>
#include <span>

namespace conclave {

namespace {

constexpr std::size_t kSampledHostsPerArea = 3;

/// A host at one end of a sampled route.
struct RouteEnd {
  std::uint32_t host;
  double agents;
  /// The messages that the route stands for on a link that only this host uses.
  double messages;
  bool sends;
  bool receives;
};

/// Counts the messages of one exchange on each link.
class LinkTally {
 public:
  /// Adds a sampled route, which stands for so many messages on a link that several hosts use.
  void add(std::span<const CrossedLink> route, double messages, const std::vector<RouteEnd>& ends) {
    for (const CrossedLink& link : route) {
      const auto [known, fresh] = links_.try_emplace(link.number);
      Load& load = known->second;
      load.bits_per_second = link.bits_per_second;
      load.messages += messages;
      if (fresh) {
        load.owners = ends;
      } else {
        keep_common_owners(load.owners, ends);
      }
    }
  }

  /// The time in which the busiest shared link carries one bit of each message.
  double seconds_per_bit() const {
    const auto is_private = [](const RouteEnd& owner) { return owner.agents == 1 && owner.sends != owner.receives; };

    double longest = 0;
    for (const auto& [number, load] : links_) {
      if (std::ranges::any_of(load.owners, is_private)) continue;
      const double messages =
          load.owners.empty() ? load.messages : std::ranges::min(load.owners, {}, &RouteEnd::messages).messages;
      longest = std::max(longest, messages / load.bits_per_second);
    }
    return longest;
  }

 private:
  struct Load {
    double bits_per_second = 0;
    double messages = 0;
    /// The hosts at which all routes over the link begin or end.
    std::vector<RouteEnd> owners;
  };

  static void keep_common_owners(std::vector<RouteEnd>& owners, const std::vector<RouteEnd>& ends) {
    const auto end_at = [&](const RouteEnd& owner) { return std::ranges::find(ends, owner.host, &RouteEnd::host); };
    std::erase_if(owners, [&](const RouteEnd& owner) { return end_at(owner) == ends.end(); });

    for (RouteEnd& owner : owners) {
      const RouteEnd& end = *end_at(owner);
      owner.messages += end.messages;
      owner.sends = owner.sends || end.sends;
      owner.receives = owner.receives || end.receives;
    }
  }

  std::map<std::uint32_t, Load> links_;
};

/// The rate of an agent that sends or receives so many messages in this time for each bit. 0 means unlimited.
Bandwidth rate_for_messages(double messages, double seconds_per_bit) {
  constexpr double kRateMax = 1e18;
  if (seconds_per_bit == 0) return {0};
  return {static_cast<std::uint64_t>(std::llround(std::clamp(messages / seconds_per_bit, 1.0, kRateMax)))};
}

double longest_seconds_per_bit(const std::map<std::uint32_t, LinkTally>& tallies) {
  double longest = 0;
  for (const auto& [host, tally] : tallies) longest = std::max(longest, tally.seconds_per_bit());
  return longest;
}

/// The number of agents in `others` with which one of `agents` exchanges messages.
double partners_among(AgentRange agents, AgentRange others) {
  const bool is_among_them = others.contains(agents.first) && others.contains(agents[agents.count - 1]);
  return is_among_them ? others.count - 1 : others.count;
}

}  // namespace

struct LinkSharing::Loads {
  LinkTally all_to_all;
  std::map<std::uint32_t, LinkTally> broadcasts;  ///< by the sender's host
  std::map<std::uint32_t, LinkTally> fan_ins;     ///< by the receiver's host
};

LinkSharing::LinkSharing(std::vector<std::uint32_t> placed, const std::vector<std::uint32_t>& zones,
                         std::uint32_t areas_max, const std::vector<AgentRange>& shards, CrossedLinks links)
    : placed_(std::move(placed)), area_of_host_(zones.size()), links_(std::move(links)) {
  std::map<std::uint32_t, std::uint32_t> area_of_zone;
  for (const std::uint32_t host : placed_) area_of_zone.try_emplace(zones[host]);
  std::size_t rank = 0;
  for (auto& [zone, area] : area_of_zone) area = static_cast<std::uint32_t>(rank++ * areas_max / area_of_zone.size());
  for (const std::uint32_t host : placed_) area_of_host_[host] = area_of_zone.at(zones[host]);

  if (shards.size() < 2) return;
  std::map<RangeKey, std::map<std::uint32_t, double>> links_of_shards;
  for (const AgentRange shard : shards) {
    links_of_shards[key_of(shard)] = links_within(shard);
    for (const auto& [number, bits_per_second] : links_of_shards[key_of(shard)]) shards_on_link_[number]++;
  }

  for (const auto& [shard, own_links] : links_of_shards) {
    double seconds_per_bit = 0;
    for (const auto& [number, bits_per_second] : own_links)
      if (const double users = shards_on_link_.at(number); users > 1)
        seconds_per_bit = std::max(seconds_per_bit, users / bits_per_second);
    left_by_shards_[shard] = rate_for_messages(1, seconds_per_bit);
  }
}

PathEstimate::SharedRates LinkSharing::between(AgentRange senders, AgentRange receivers) {
  if (senders.count == 0 || receivers.count == 0) return {};
  const bool is_of_shard = left_by_shards_.contains(key_of(senders)) || left_by_shards_.contains(key_of(receivers));

  Loads loads;
  for (const auto& [from_number, from] : areas_of(senders))
    for (const auto& [to_number, to] : areas_of(receivers)) add_messages(from, to, is_of_shard, loads);

  const double sent = partners_among(senders, receivers), received = partners_among(receivers, senders);
  const double together = loads.all_to_all.seconds_per_bit();
  return {.broadcast = rate_for_messages(sent, longest_seconds_per_bit(loads.broadcasts)),
          .fan_in = rate_for_messages(received, longest_seconds_per_bit(loads.fan_ins)),
          .each_sender = rate_for_messages(sent, together),
          .each_receiver = rate_for_messages(received, together)};
}

Bandwidth LinkSharing::left_by_shards(AgentRange shard) const {
  const auto known = left_by_shards_.find(key_of(shard));
  return known == left_by_shards_.end() ? Bandwidth{0} : known->second;
}

double LinkSharing::Area::agents_on(std::uint32_t host) const {
  const auto found = std::ranges::lower_bound(hosts, host, {}, &Occupied::host);
  return found != hosts.end() && found->host == host ? found->agents : 0;
}

const LinkSharing::Areas& LinkSharing::areas_of(AgentRange agents) {
  const auto [known, fresh] = areas_.try_emplace(key_of(agents));
  Areas& areas = known->second;
  if (!fresh) return areas;

  const auto first = placed_.begin() + index(agents.first);
  std::vector<std::uint32_t> hosts(first, first + agents.count);
  std::ranges::sort(hosts);
  for (const std::uint32_t host : hosts) {
    Area& area = areas[area_of_host_[host]];
    if (area.hosts.empty() || area.hosts.back().host != host) area.hosts.push_back({host, 0});
    area.hosts.back().agents++;
    area.agents++;
  }

  const auto is_fuller = [](const Occupied& a, const Occupied& b) {
    return a.agents != b.agents ? a.agents > b.agents : a.host < b.host;
  };
  for (auto& [number, area] : areas) {
    area.sample.resize(std::min(area.hosts.size(), kSampledHostsPerArea));
    std::partial_sort_copy(area.hosts.begin(), area.hosts.end(), area.sample.begin(), area.sample.end(), is_fuller);
  }
  return areas;
}

/// Returns the bandwidth of each link on the sampled routes between these agents, by the link's number.
std::map<std::uint32_t, double> LinkSharing::links_within(AgentRange agents) {
  std::vector<std::uint32_t> hosts;
  for (const auto& [number, area] : areas_of(agents))
    for (const Occupied& sampled : area.sample) hosts.push_back(sampled.host);

  std::map<std::uint32_t, double> found;
  for (const std::uint32_t from : hosts) {
    for (const std::uint32_t to : hosts) {
      if (from == to) continue;
      for (const CrossedLink& link : links_(from, to)) found[link.number] = link.bits_per_second;
    }
  }
  return found;
}

/// Distributes the messages between two areas over the routes between their sampled hosts. Messages within a host
/// cross no link.
void LinkSharing::add_messages(const Area& from, const Area& to, bool is_of_shard, Loads& loads) const {
  const auto sampled_beside = [](const Area& area, std::uint32_t host) {
    double agents = 0;
    for (const Occupied& sampled : area.sample) agents += sampled.host == host ? 0 : sampled.agents;
    return agents;
  };

  double pairs = from.agents * to.agents, sampled_pairs = 0;
  if (area_of_host_[from.hosts.front().host] == area_of_host_[to.hosts.front().host]) {
    const bool has_fewer_hosts = from.hosts.size() < to.hosts.size();
    const Area &smaller = has_fewer_hosts ? from : to, &larger = has_fewer_hosts ? to : from;
    for (const Occupied& each : smaller.hosts) pairs -= each.agents * larger.agents_on(each.host);
  }
  for (const Occupied& source : from.sample) sampled_pairs += source.agents * sampled_beside(to, source.host);

  for (const Occupied& source : from.sample) {
    for (const Occupied& target : to.sample) {
      if (source.host == target.host) continue;
      std::vector<CrossedLink> route = links_(source.host, target.host);
      for (CrossedLink& link : route)
        if (is_of_shard && shards_on_link_.contains(link.number))
          link.bits_per_second /= shards_on_link_.at(link.number);

      // The route stands for so many receivers of one agent at its source, and senders of one at its target.
      const double receivers =
          (to.agents - to.agents_on(source.host)) * target.agents / sampled_beside(to, source.host);
      const double senders =
          (from.agents - from.agents_on(target.host)) * source.agents / sampled_beside(from, target.host);
      const auto at_source = [&](double each) {
        return RouteEnd{source.host, source.agents, source.agents * each, true, false};
      };
      const auto at_target = [&](double each) {
        return RouteEnd{target.host, target.agents, target.agents * each, false, true};
      };

      loads.all_to_all.add(route, pairs * source.agents * target.agents / sampled_pairs,
                           {at_source(receivers), at_target(senders)});
      loads.broadcasts[source.host].add(route, receivers, {at_target(1)});
      loads.fan_ins[target.host].add(route, senders, {at_source(1)});
    }
  }
}

}  // namespace conclave
