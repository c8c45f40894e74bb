// A partition of whoever leads at a given time. Link rules know their links before the run, so the loader replaces
// such an entry by the behaviour that isolates one agent.
#pragma once

#include <optional>

#include "scenario/draft.hpp"

namespace conclave {

/// The entry itself unless it is such a partition; nothing after an error. Requires the declared keys of its period.
std::optional<Value> with_isolated_leader(const Value& entry, Draft& draft);

}  // namespace conclave
