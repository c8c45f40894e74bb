// The load of hosts and links, as shares of the measurement period.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/time.hpp"

namespace conclave {

/// A host and its access link.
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
  std::uint32_t processors = 1;  ///< The number of processors whose time `handling` adds up.

  double most() const { return std::max({sending, receiving, handling, computing}); }
};

/// A link between access links.
struct TrunkUse {
  std::string link;
  double mean = 0;         ///< The mean load in the period.
  double peak = 0;         ///< The load in its busiest slice.
  bool can_delay = false;  ///< True if messages or flows wait for it in the run's network model.
  Duration waited{};       ///< The total time that messages waited for it in the whole run.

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
