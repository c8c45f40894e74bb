// Removes the latencies that follow from placeholders (core/results/placeholders.hpp), and not from the scenario.
#pragma once

#include <string_view>

#include "core/outcome.hpp"
#include "simulator/run/results/phases/measurements.hpp"

namespace conclave {

/// If the outcome has placeholders, each latency of its work becomes that of no units: a count of 0, and else null.
void clear_unknown_latencies(std::string_view name, const Outcome& outcome, const RunEnd& end, Measurements& figures);

}  // namespace conclave
