// Draws whole schedules, view by view: in each some are cut off, or one kind of message reaches few, or a liar's second
// instance speaks to some. Violations of agreement are made so: a decision that one has seen and the others forget.
#pragma once

#include <vector>

#include "core/random.hpp"
#include "explorer/schedule_runner.hpp"

namespace conclave {

/// What may be drawn: everything, or only what Twins (Bano et al., 2021) has: who is two, and who hears whom in a view.
enum class Vocabulary { all, twins };

/// `occasions` are those of any play: they say which kinds of messages there are. At most `liars` agents lie. With a
/// `beginning`, the views before some later one are as there.
Schedule draw_view_by_view(const std::vector<InjectionPoint>& injection_points, const Roster& roster,
                           std::uint32_t liars, Random& random, Vocabulary vocabulary,
                           const Schedule* beginning = nullptr);

}  // namespace conclave
