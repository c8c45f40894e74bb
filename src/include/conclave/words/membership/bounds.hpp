// The default deadlines of the membership checkers. SWIM's guarantees are probabilistic, so each deadline is one that a
// correct run exceeds with negligible probability.
#pragma once

#include <cstdint>

#include "core/time.hpp"
#include "words/membership/swim_options.hpp"

namespace conclave {

/// The time from a crash until every member that was up and reachable throughout lists the crashed one as dead. `down`
/// is the largest number of the `n` members that were down at once. The bound is the sum of three terms, of which the
/// first two grow with `down`:
///
/// - the time until a probe of the member fails, which is exceeded with a probability below 10^-9
/// - one gossip interval for each transmission of an update, or one period without gossip rounds
/// - the longest suspicion, because confirmations can be lost or withheld
Duration detection_bound(const SwimOptions& options, std::uint32_t n, std::uint32_t down);

/// The time until a member that has missed an update has caught up by full exchanges. It adds several exchange or
/// reconnect intervals to detection_bound().
Duration repair_bound(const SwimOptions& options, std::uint32_t n, std::uint32_t down);

}  // namespace conclave
