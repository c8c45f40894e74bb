// Load-time rules for stacks with a dissemination layer (StackRole::dissemination).
#pragma once

#include "simulator/scenario/draft.hpp"

namespace conclave {

/// Requires the overlays.
void check_gossip_stacks(Draft& draft);

}  // namespace conclave
