// The facts from which dissemination layers derive their defaults. None of them depends on the run's seed.
#pragma once

#include <cstdint>
#include <optional>

#include "core/component.hpp"
#include "core/estimate.hpp"

namespace conclave {

/// The size and shape of the graph. A group without an overlay is a complete graph. All values are at least 1.
struct GossipSizing {
  explicit GossipSizing(const Deployment& deployment);

  /// ⌈ln n⌉ + 10. If each member is contacted this often on average, all are reached with probability 1 - e^-10.
  std::uint32_t contacts() const;
  /// The contacts that a member with this many peers must make, so that a peer with the smallest degree gets its share.
  std::uint32_t contacts_from(std::uint32_t degree) const;
  /// An upper estimate of the rounds until all members have a message, if each contacts one peer per round.
  std::uint32_t rounds_to_cover() const;
  /// Like rounds_to_cover(), but without the spare contacts. Few messages take longer.
  std::uint32_t usual_rounds() const;

  std::uint32_t members = 1;
  std::uint32_t degree_min = 1;
  std::uint32_t degree_mean = 1;  ///< rounded up
  std::uint32_t degree_max = 1;
  std::uint32_t diameter = 1;
};

/// The contacts that the agent `deployment.self` must make, given the number of its peers.
std::uint32_t gossip_contacts(const Deployment& deployment);

/// One hop between any two members.
PathEstimate gossip_hop(const Deployment& deployment);

/// The largest envelope that the scenario's workloads and publishing plans lead to.
MessageEstimate gossip_envelope_estimate(const Deployment& deployment);

/// The most that workloads and publishing plans publish within a window.
struct GossipLoad {
  Duration busy{};  ///< the time that a member needs to receive each of these messages once, apart from the first
  std::uint64_t mean_payload_bytes = 0;
};
GossipLoad gossip_load(const Deployment& deployment, Duration window);

/// Returns when the last message is due, or nothing if a member runs a protocol other than `gossip_peer`.
std::optional<Time> last_planned_publication(const Deployment& deployment);

/// Reads the options that a RelayProfiler receives.
template <class Options>
Options options_from(const Value& resolved) {
  Options options;
  Diagnostics reported_at_load;
  Options::params().read(resolved, &options, reported_at_load);
  return options;
}

}  // namespace conclave
