// Hides a step of one agent from its group, and makes the others forget what led to it. A protocol is safe only if the
// others remember enough, through locks, certificates and synced writes, not to contradict a step that they never saw.
#pragma once

#include <optional>

#include "tools/explorer/generation/generators.hpp"

namespace conclave {

/// Hides a step that comes after the parent's faults have begun, mostly a certificate or a decision. Returns nothing if
/// there is no such step before `heal_at`.
std::optional<Schedule> with_hidden_step(const GeneratorInput& input);

}  // namespace conclave
