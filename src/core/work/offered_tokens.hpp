// The token counts of the requests that a workload replays from a recording of calls.
#pragma once

#include <cstdint>
#include <span>

#include "core/offers.hpp"
#include "core/options/recording.hpp"

namespace conclave {

/// Entry `n - 1` belongs to the agent's request `n`. Empty unless the group's workload replays a table with token
/// counts and its stack reads `workload.tokens`. It borrows from the estimate.
inline std::span<const RecordedTokens> offered_tokens(const NetworkEstimate& estimate, AgentRange group, AgentId id) {
  const OfferedLoad* load = offered_load(estimate, group);
  return load ? load->tokens(group.rank(id)) : std::span<const RecordedTokens>();
}

}  // namespace conclave
