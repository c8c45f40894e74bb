// Tells a trace which agents each outage stops or cuts off. Its events name neither hosts nor outages.
#pragma once

#include <string>

namespace conclave {

class PreparedRun;

/// Adds the member `outage_agents` to the result of trace_header(), if the run has outages.
std::string with_outage_agents(const std::string& header, const PreparedRun& run);

}  // namespace conclave
