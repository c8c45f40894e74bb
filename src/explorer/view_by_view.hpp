// Draws whole schedules, view by view: in each some are cut off, or one kind of message reaches few, or a liar's second
// instance speaks to some. Violations of agreement are made so: a decision that one has seen and the others forget.
#pragma once

#include <optional>
#include <vector>

#include "core/random.hpp"
#include "explorer/adversary.hpp"
#include "explorer/schedule_runner.hpp"

namespace conclave {

/// What may be drawn: everything, or only what Twins (Bano et al., 2021) has: who is two, and who hears whom in a view.
enum class Vocabulary { all, twins };

/// The injection points of any execution say which kinds of messages there are. With a `beginning`, the views before
/// some later one are as there.
Schedule draw_view_by_view(const std::vector<InjectionPoint>& injection_points, const Adversary& adversary,
                           Random& random, Vocabulary vocabulary, const Schedule* beginning = nullptr);

/// A Byzantine agent hides what it learnt in one view from the next, and shows it later. Returns nothing without such
/// an agent, or if no message has both a view and a slot.
std::optional<Schedule> draw_concealment(const std::vector<InjectionPoint>& injection_points,
                                         const Adversary& adversary, Random& random);

/// The schedule, in which one of the views that it reached also loses all messages of a slot, and so has to end.
/// Returns nothing if the schedule is full, or if no message has both a view and a slot.
std::optional<Schedule> with_stalled_view(const Schedule& schedule, const std::vector<InjectionPoint>& injection_points,
                                          const Adversary& adversary, Random& random);

}  // namespace conclave
