// The option that gave a link its capacity.
#pragma once

#include <string>

#include "simulator/run/results/work/work_resources.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Returns the path of that option, as `--set` takes it. Requires an uplink, a downlink or a core link.
std::string capacity_option(const Bottleneck& link, const Scenario& scenario);

}  // namespace conclave
