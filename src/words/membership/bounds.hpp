// The default deadlines of the membership checkers. SWIM's guarantees are probabilistic, so each deadline is one that a
// correct run exceeds with negligible probability. docs/reference/membership-rules.md derives them.
#pragma once

#include <cstdint>

#include "core/time.hpp"
#include "words/membership/swim_options.hpp"

namespace conclave {

/// From a crash until every member that was up and reachable throughout lists the crashed one as dead. `down` is the
/// largest number of the `n` members that were down at once.
Duration detection_bound(const SwimOptions& options, std::uint32_t n, std::uint32_t down);

/// Until a member that has missed an update has caught up by full exchanges.
Duration repair_bound(const SwimOptions& options, std::uint32_t n, std::uint32_t down);

}  // namespace conclave
