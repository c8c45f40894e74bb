// Divides the agents into classes whose members every sender reaches through the same shared queues. The copies of a
// broadcast for one class travel in batches.
#pragma once

#include <cstdint>
#include <map>
#include <tuple>
#include <vector>

#include "simulator/engine/state/topology.hpp"

namespace conclave {

/// Returns the members of each class in ascending order. They have one zone and one rate, and either all or none
/// are behind cards. A host with several agents and no card is a class of its own.
inline std::vector<std::vector<AgentId>> receiver_classes(const Topology& topology) {
  std::vector<std::uint32_t> agents_of_host(topology.routes.access.size());
  for (const Destination& each : topology.destinations) agents_of_host[each.host]++;

  std::map<std::tuple<std::uint32_t, Duration, bool, std::uint32_t>, std::size_t> known;
  std::vector<std::vector<AgentId>> classes;
  for (std::size_t i = 0; i < topology.destinations.size(); i++) {
    constexpr std::uint64_t kGigabyte = 1'000'000'000;
    const Destination& each = topology.destinations[i];
    const bool has_card = topology.routes.has_card(each.host), is_apart = agents_of_host[each.host] > 1 && !has_card;
    const auto [place, is_new] = known.try_emplace(
        {each.zone, each.down.of(kGigabyte), has_card, is_apart ? each.host : UINT32_MAX}, classes.size());
    if (is_new) classes.emplace_back();
    classes[place->second].push_back(agent(i));
  }
  return classes;
}

}  // namespace conclave
