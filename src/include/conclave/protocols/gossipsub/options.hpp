// The options of GossipSub. The defaults are those of the specification, or of go-libp2p-pubsub where it has none.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "core/estimates/relay_estimate.hpp"
#include "protocols/gossip/dissemination.hpp"

namespace conclave {

struct GossipSubOptions : DisseminationOptions {
  std::uint32_t d = 6;
  std::uint32_t d_low = 4;
  std::uint32_t d_high = 12;
  std::uint32_t d_out = 2;
  std::uint32_t d_lazy = 6;
  std::uint32_t mcache_len = 5;
  std::uint32_t mcache_gossip = 3;
  bool flood_publish = true;
  std::optional<Bandwidth> flood_bandwidth;
  bool idontwant = true;
  Probability gossip_factor = Probability::of(0.25);
  ByteCount idontwant_threshold{1024};
  Duration heartbeat = std::chrono::seconds(1);
  Duration validation_delay{};
  Duration publish_delay{};
  Duration prune_backoff = std::chrono::seconds(60);
  Duration iwant_timeout = std::chrono::seconds(1);
  Duration keep_alive = std::chrono::seconds(5);
  Duration keep_alive_timeout = std::chrono::seconds(3);
  bool withdraw_copies = false;
  std::optional<std::uint32_t> outbound_queue;
  std::optional<Duration> outbound_timeout;
  std::optional<std::uint32_t> validation_queue;

  static const ParamTable& params();
};

/// Rejects options that the user has set and that contradict each other.
void check_gossipsub(const GossipSubOptions& options, const Value& written, Diagnostics& diagnostics);
/// Adapts the options that the user has not set to the other options and to the network.
void derive_gossipsub(GossipSubOptions& options, const Deployment& deployment, Derivation& derivation);
/// The RelayProfiler of GossipSub.
RelayProfile gossipsub_profile(const Value& resolved, const Deployment& deployment);

/// The direct paths among all members that the agent's layer works with.
PathEstimate path_among_members(const Deployment& deployment);

}  // namespace conclave
