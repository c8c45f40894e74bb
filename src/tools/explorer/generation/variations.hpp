// Generators that select messages by their meaning.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "tools/explorer/generation/generators.hpp"

namespace conclave {

/// The false values that suit a field of any type and need no earlier message.
inline constexpr auto kConstantFalseWords = std::span(kFalseWords).first<2>();

/// The delays of late messages, in half hops: just behind the next message, a phase later, or a few phases later.
inline constexpr std::int64_t kShortDelays[] = {3, 6, 20};

/// The fields of a kind of message, and of the statements that travel in it.
std::vector<std::string_view> fields_of(const InjectionPoint& injection_point);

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
