// The time that lossy TCP connections cost once faulty replicas leave no quorum without them. It is one term of the
// liveness bounds. Replicas cannot know their future faults, so they size their batches for the healthy connections.
#pragma once

#include <cstdint>

#include "core/estimate.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// The approximate size of a request's signature and header.
inline constexpr std::uint64_t kSignedHeaderBytes = 100;

/// The time that the largest batch of this group takes on such a connection. It is zero if a quorum can avoid the loss,
/// or if the faulty replicas alone exceed the fault model.
Duration batch_time_in_lossy_quorum(const Group& replicas, const Scenario& scenario, const NetworkEstimate& estimate);

}  // namespace conclave
