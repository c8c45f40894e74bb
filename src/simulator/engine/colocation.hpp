// Lists the agents of each host. Copies of a broadcast for agents of the sender's host go over the loopback, and take
// no turn on the link.
#pragma once

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <span>
#include <vector>

#include "simulator/engine/state/topology.hpp"

namespace conclave {

class Colocation {
 public:
  explicit Colocation(const Topology& topology)
      : first_(topology.routes.access.size() + 1), agents_(topology.destinations.size()) {
    for (const Destination& each : topology.destinations) most_ = std::max(most_, ++first_[each.host]);
    std::partial_sum(first_.begin(), first_.end(), first_.begin());
    for (std::size_t i = agents_.size(); i-- > 0;) agents_[--first_[topology.destinations[i].host]] = agent(i);
  }

  /// How many agents the fullest host has.
  std::int64_t most() const { return most_; }

  /// The agents of a host that are in a range, ascending.
  std::span<const AgentId> among(AgentRange range, std::uint32_t host) const {
    const auto end = agents_.begin() + first_[host + 1];
    const auto first = std::lower_bound(agents_.begin() + first_[host], end, range.first);
    return {first, std::lower_bound(first, end, agent(index(range.first) + range.count))};
  }

  /// How many copies of a broadcast from this host take its link before that for `receiver`.
  std::int64_t turns_before(AgentId receiver, AgentRange to, std::uint32_t host) const {
    return to.rank(receiver) - std::ssize(among({to.first, to.rank(receiver)}, host));
  }

 private:
  /// For each host, where its agents begin in `agents_`. One more entry marks the end.
  std::vector<std::uint32_t> first_;
  std::vector<AgentId> agents_;
  std::uint32_t most_ = 0;
};

}  // namespace conclave
