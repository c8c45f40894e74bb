// Tells a trace which agents each outage stops or cuts off, and whose bandwidth a fault limits. Its events name neither
// hosts, outages nor limits.
#pragma once

#include <string>

namespace conclave {

class PreparedRun;

/// Adds the members `outage_agents` and `limited_agents` to the result of trace_header(), if the run has such faults.
std::string with_outage_agents(const std::string& header, const PreparedRun& run);

}  // namespace conclave
