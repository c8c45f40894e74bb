// Gives agents hosts of their own. Groups take hosts in turn without regard to each other, so two agents can arrive at
// the same one. Only such agents move, which leaves a placement without collisions as it is.
#pragma once

#include <cstdint>
#include <vector>

namespace conclave {

/// Which hosts the scenario allows for each agent.
struct HostChoices {
  static constexpr std::uint32_t kNamedHost = UINT32_MAX;    ///< the agent must stay on its host
  static constexpr std::uint32_t kAnyHost = UINT32_MAX - 1;  ///< the agent may move to any host, preferably in its zone
  /// The agent must stay on its node, which earlier agents avoid too.
  static constexpr std::uint32_t kGraphNode = UINT32_MAX - 2;

  /// Each pool has the hosts of a region, or those of one entry of `hosts` with a wildcard.
  std::vector<std::vector<std::uint32_t>> pools;
  std::vector<std::uint32_t> of_agent;  ///< each agent has an index into `pools`, or one of the constants above
};

/// Moves each agent whose host an earlier agent has to a free host that is allowed, if there is one. An agent that can
/// move gives way to one whose pool is full. `zone_of_host` has an entry for each host.
void separate_agents(std::vector<std::uint32_t>& host_of_agent, const HostChoices& choices,
                     const std::vector<std::uint32_t>& zone_of_host);

}  // namespace conclave
