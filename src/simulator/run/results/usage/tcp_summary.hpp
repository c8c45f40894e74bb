// What the console and the diagnosis of a run say about TCP.
#pragma once

#include <string>
#include <vector>

#include "core/results/run_cause.hpp"
#include "simulator/trace/counters/metrics.hpp"

namespace conclave {

/// Returns the line of the summary. Requires `metrics.tcp`.
std::string tcp_text(const Metrics& metrics);
/// Adds the reasons why TCP can have made work late or incomplete. Adds nothing without TCP.
void add_tcp_causes(const Metrics& metrics, RunCauses& causes);

}  // namespace conclave
