// Generators that choose faults view by view: a partition, the loss of one kind of message, or messages from a
// Byzantine agent's twin. They aim at the usual violation of agreement, in which one agent decides a value and the
// others enter a later view without it.
#pragma once

#include <optional>

#include "tools/explorer/generation/generators.hpp"

namespace conclave {

std::optional<Schedule> draw_views(const GeneratorInput& input);
/// Keeps the parent's faults up to a random view, and generates new ones for the later views.
std::optional<Schedule> with_later_views(const GeneratorInput& input);
/// Uses only the faults of Twins (Bano et al., 2021): one agent has a twin, and each view has a partition.
std::optional<Schedule> draw_twin_partitions(const GeneratorInput& input);
/// Isolates successive leaders, so that the other replicas lack the state that only those leaders have.
std::optional<Schedule> draw_isolated_leaders(const GeneratorInput& input);
/// Several Byzantine agents cooperate with one part of the honest replicas, and from some view on with the other part.
std::optional<Schedule> draw_fork(const GeneratorInput& input);

// The following generators apply only if some message has both a view and a slot.

/// A Byzantine agent hides the messages that it received in one view during the next, and reveals them later.
std::optional<Schedule> draw_concealment(const GeneratorInput& input);

}  // namespace conclave
