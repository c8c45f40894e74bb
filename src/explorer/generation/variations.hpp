// Generators that select messages by their meaning, and the list of all schedules with a single deviation.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "explorer/generation/generators.hpp"

namespace conclave {

/// The false values that suit a field of any type and need no earlier message.
inline constexpr auto kConstantFalseWords = std::span(kFalseWords).first<2>();

/// The fields of a kind of message, and of the statements that travel in it.
std::vector<std::string_view> fields_of(const InjectionPoint& injection_point);

/// Every deviation of the fault model that is worth trying alone. The messages of each injection point are lost, or
/// late, for one receiver, for all but one or for all, or they are duplicated. Each field of a Byzantine agent's
/// messages is altered. A twin alone makes no difference, because it has heard the same. Requires the execution's
/// timers.
std::vector<Deviation> single_deviations(const Execution& execution, const Roster& roster, const Adversary& adversary,
                                         Duration hop);

/// Mostly adds a deviation from Mix::addition; sometimes adds two, removes one or replaces one.
std::optional<Schedule> draw_variation(const GeneratorInput& input);

std::optional<Schedule> with_link_fault(const GeneratorInput& input);
/// A twin misses some messages, or sends some in place of the first instance, or both.
std::optional<Schedule> with_twin_at_message(const GeneratorInput& input);
/// All Byzantine agents show one instance to some honest agents, and another to the rest.
std::optional<Schedule> with_collusion(const GeneratorInput& input);
/// Some clocks are at their upper bounds, and the others at their lower bounds.
std::optional<Schedule> with_clock_skew(const GeneratorInput& input);

}  // namespace conclave
