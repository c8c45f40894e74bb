// The load of hosts and links, as shares of the measurement period.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/time.hpp"

namespace conclave {

/// A host and its access link. Its agents have a link each, so together they can use more than 1.
struct HostUse {
  std::string host;
  std::uint32_t agents = 0;
  double sending = 0;
  double receiving = 0;
  double handling = 0;   ///< time in steps: at most the number of agents
  double computing = 0;  ///< The share of the capacity of its cores.
  Duration waited{};     ///< The total time that messages and inputs waited for its link or its agents.
  Duration computed{};   ///< in the whole run: the time that one core at its full speed needs for its operations
  /// Like `waited`, but a broadcast counts as one message, and waits at core links are left out. This measures the
  /// host's backlog, because the copies of a broadcast wait for each other even on an idle link.
  Duration backlogged{};
  // The numbers of resources that `sending`, `receiving` and `handling` add up. Flows share one link.
  std::uint32_t uplinks = 1;
  std::uint32_t downlinks = 1;
  std::uint32_t processors = 1;

  double most() const { return std::max({sending, receiving, handling, computing}); }
};

/// A link between access links.
struct TrunkUse {
  std::string link;
  double mean = 0;         ///< The mean load in the period.
  double peak = 0;         ///< The load in its busiest slice; above 1, it was offered more than it can carry.
  bool can_delay = false;  ///< True if messages or flows wait for it in the run's network model.

  double most() const { return peak; }
};

/// The energy that a host has consumed, according to SimGrid's plugin.
struct HostEnergy {
  std::string host;
  double joules = 0;
};

/// The results list this many hosts and links, unless all are asked for.
inline constexpr std::size_t kUsesListed = 32;

/// Sorts the uses, with the busiest first. Equal ones keep their order.
template <class Use>
std::vector<Use> busiest(std::vector<Use> uses) {
  std::vector<std::pair<double, std::size_t>> ranks(uses.size());
  for (std::size_t i = 0; i < uses.size(); i++) ranks[i] = {-uses[i].most(), i};
  std::sort(ranks.begin(), ranks.end());

  std::vector<Use> listed;
  listed.reserve(uses.size());
  for (const auto& [use, position] : ranks) listed.push_back(std::move(uses[position]));
  return listed;
}

}  // namespace conclave
