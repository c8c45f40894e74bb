// Generators that draw faults for each view: some agents are cut off, one kind of message reaches few, or a Byzantine
// agent's twin speaks to some. That is how agreement is violated: one agent sees a decision, and the others forget it.
#pragma once

#include <optional>

#include "explorer/generation/generators.hpp"

namespace conclave {

std::optional<Schedule> draw_views(const GeneratorInput& input);
/// Keeps the parent up to some view, and draws the later ones anew.
std::optional<Schedule> with_later_views(const GeneratorInput& input);
/// Only what Twins (Bano et al., 2021) has: which agent has a twin, and who hears whom in each view.
std::optional<Schedule> draw_twin_partitions(const GeneratorInput& input);
/// One leader after another is cut off, and takes away what it alone knows.
std::optional<Schedule> draw_isolated_leaders(const GeneratorInput& input);
/// Several Byzantine agents work with one side of the honest replicas, and from some view on with the other.
std::optional<Schedule> draw_fork(const GeneratorInput& input);

// These need a message with both a view and a slot.

/// A Byzantine agent hides what it learnt in one view from the next, and shows it later.
std::optional<Schedule> draw_concealment(const GeneratorInput& input);
/// One of the views that the parent reached also loses all messages of a slot, and so has to end.
std::optional<Schedule> with_stalled_view(const GeneratorInput& input);

}  // namespace conclave
