// A load-time rule for `traffic`: its receivers must be able to open the envelopes of its layers.
#pragma once

#include <span>

#include "core/diagnostics.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

/// Reports each group whose `traffic` has a workload and sends to a group with other delivery layers.
void check_traffic_receivers(std::span<const GroupSection> groups, Diagnostics& diagnostics);

}  // namespace conclave
