// Load-time rules for stacks with a dissemination layer, which is a layer of the family `gossip`.
#pragma once

#include "scenario/draft.hpp"

namespace conclave {

/// Requires the overlays.
void check_gossip_stacks(Draft& draft);

}  // namespace conclave
