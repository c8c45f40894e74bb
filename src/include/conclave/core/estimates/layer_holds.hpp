// How long the layers of a stack can hold a message. A layer whose wait is one of its options names that option in the
// trait `holds_for`. A layer whose wait follows from the deployment declares a function instead:
//
//   const bool holds = declare_layer_hold("causal", [](const Deployment& deployment) { return LayerHold{…}; });
//
// `Deployment::estimate` then includes the waits in every path to or from the layer's group, so all derived timers
// allow for them. The layer itself, and those outside it, derive their timers from NetworkEstimate::unheld().
//
// A protocol inside a layer that holds messages sees them late, and would otherwise suspect live agents. Only the
// timers that take silence for failure (Raft's `election_timeout`, a hierarchy's `timeout` and `lease`) also add the
// stall. Adding it to every timer would lengthen each auction by seconds to save a few late bids.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "core/component.hpp"
#include "core/estimate.hpp"

namespace conclave {

/// A message waits behind a lost one for two repairs, each of which takes about two round trips. This is assumed of
/// every layer with the role `order` that declares no function.
inline constexpr std::uint32_t kRepairRoundTrips = 4;

struct LayerHold {
  Duration hold{};                      ///< the time for which the layer can hold any message in a run without faults
  Duration stall{};                     ///< the time for which the layer can hold a message behind a lost one
  std::uint32_t stall_round_trips = 0;  ///< the stall lasts at least so many round trips of the message's own path
};

/// Computes a layer's hold. `deployment.estimate` has no holds. While options are being derived, it has the options
/// from before the derivation.
using HoldProfiler = LayerHold (*)(const Deployment& deployment);

/// `layer` must live as long as the process.
bool declare_layer_hold(std::string_view layer, HoldProfiler profiler);

/// Adds the holds of the layers in the roster's stacks. Returns `unheld` itself if there are none. Borrows the roster.
std::shared_ptr<const NetworkEstimate> with_holds(std::shared_ptr<const NetworkEstimate> unheld, const Roster& roster);

/// Returns the deployment with an estimate that has no holds.
Deployment without_holds(const Deployment& deployment);

}  // namespace conclave
