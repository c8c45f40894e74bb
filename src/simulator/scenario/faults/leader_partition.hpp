// A partition of whoever leads at a given time. Without TCP, the loader replaces such an entry by the behaviour that
// isolates one agent, which needs no trial run to find the leader.
#pragma once

#include <optional>

#include "simulator/scenario/draft.hpp"

namespace conclave {

/// Returns the replacement of such a partition, any other entry as it is, and nothing after an error. Requires that the
/// entry's period has the declared keys.
std::optional<Value> with_isolated_leader(const Value& entry, Draft& draft);

}  // namespace conclave
