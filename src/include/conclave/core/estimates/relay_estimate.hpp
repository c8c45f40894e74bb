// The estimate of a deployment whose broadcasts are relayed over several hops. A layer that relays declares how:
//
//   const bool relays = declare_relay_layer("flood", [](const Value& options, const Deployment& deployment) { … });
//
// `Deployment::estimate` then describes the paths among its agents as the protocols inside experience them, so their
// derived timers, and those of their clients, allow for the hops and the duplicates. The layer derives its own timers
// from direct_estimate().
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "core/component.hpp"
#include "core/estimate.hpp"

namespace conclave {

/// How a layer carries one broadcast if there are no faults.
struct RelayProfile {
  std::uint32_t hops = 1;           ///< the number of hops to the most distant member
  std::uint32_t copies = 1;         ///< the number of copies that each relay sends, and that each member receives
  std::uint32_t origin_copies = 1;  ///< the number of copies that the origin sends
  Duration hop_delay{};             ///< the delay that the layer adds on each hop
  Duration origin_delay{};          ///< the delay that the layer adds once
  /// If the layer sends broadcasts below some size directly: that size, and `origin_copies` for the larger ones.
  std::uint64_t bulk_bytes = 0;
  std::uint32_t bulk_origin_copies = 0;  ///< the value is 0 if the layer treats all sizes alike
};

/// The broadcasts within a group whose layer relays only the large ones. A protocol that chooses the size of its
/// messages needs this, because NetworkEstimate::between() holds only for the sizes of the workload.
struct BulkEstimate {
  std::uint64_t least_bytes = 0;    ///< the smallest size of a relayed broadcast
  PathEstimate direct;              ///< the path of broadcasts below `least_bytes`
  PathEstimate relayed;             ///< the path of broadcasts of at least `least_bytes`
  std::uint32_t copies = 1;         ///< the number of copies that each member sends and receives
  std::uint64_t transmissions = 1;  ///< how often the payload is transmitted in succession until all members have it

  /// The longest time for a broadcast that is no larger than this one.
  Duration broadcast(MessageEstimate largest) const;
};

/// Computes a layer's profile. `options` are those of the layer, as NetworkEstimate::options() returns them.
/// `deployment.estimate` is the direct estimate.
using RelayProfiler = RelayProfile (*)(const Value& options, const Deployment& deployment);

/// `layer` must live as long as the process.
bool declare_relay_layer(std::string_view layer, RelayProfiler profiler);

/// Adds the effect of the relay layers in the roster's stacks. Returns `direct` itself if there are none. Borrows the
/// roster.
std::shared_ptr<const NetworkEstimate> with_relays(std::shared_ptr<const NetworkEstimate> direct, const Roster& roster);

/// The estimate for messages that go straight from their sender to their receiver.
const NetworkEstimate& direct_estimate(const NetworkEstimate& estimate);

/// Returns the estimate for large broadcasts if a layer of the group relays only those, and otherwise nothing.
std::optional<BulkEstimate> bulk_estimate(const NetworkEstimate& estimate, const Group& group);

/// The path on which `direct.receivers.count` agents get a relayed broadcast. Unicasts are faster than it predicts.
PathEstimate relayed_path(const PathEstimate& direct, const RelayProfile& profile);

}  // namespace conclave
