// Reads from SimGrid which links a route crosses, for the estimate of shared links.
#pragma once

#include <vector>

#include "simulator/engine/network/changing_links.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/engine/setup/link_sharing.hpp"

namespace conclave {

/// Links that change count at their best, and fat pipes are left out. The result borrows `changing`.
CrossedLinks crossed_links(const std::vector<simgrid::s4u::Host*>& hosts, const ChangingLinks& changing);

}  // namespace conclave
