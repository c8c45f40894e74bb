// The highest total worth of tasks for agents that take several each. CBBA's result is compared with it.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "words/auction/events.hpp"

namespace conclave {

/// Returns the exact optimum. It solves an assignment problem if no task's worth depends on the others. Otherwise it
/// enumerates all routes, for up to 12 tasks and 4 for each agent. Returns nothing if that would take too long.
std::optional<Millionths> best_bundles(const std::vector<std::shared_ptr<const BundlesBegun>>& agents);

}  // namespace conclave
