// Tells the user if the retries of clients fill the run's bottleneck, so that its throughput does not measure the
// system behind them. It counts as retries only the copies of a request beyond one for each replica, which is a lower
// bound.
#pragma once

#include <optional>

#include "core/advisory.hpp"
#include "core/estimate.hpp"
#include "core/roster.hpp"
#include "simulator/trace/counters/metrics.hpp"

namespace conclave {

/// A note `retry_storm` if a downlink or an agent is saturated at times, and retries are much of what it receives.
std::optional<Advisory> retry_load_note(const Metrics& metrics, const Roster& roster, const NetworkEstimate& estimate);

}  // namespace conclave
