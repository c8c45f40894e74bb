// The attack on quorum intersection. The honest agents are partitioned, and every Byzantine agent takes part on both
// sides, with one instance each. Of n agents with f Byzantine ones, both sides have a quorum q if 2q - n <= f.
#pragma once

#include <optional>

#include "tools/explorer/generation/generators.hpp"

namespace conclave {

/// Ignores the parent. The sides get rival values from their own clients or candidates, from a twin that misses a
/// request, or from an altered field.
std::optional<Schedule> draw_consistent_split(const GeneratorInput& input);

/// Ignores the parent. The Byzantine agents send each message twice, alone or in a consistent split. If votes count
/// twice, both sides of the split can have a quorum. Unlike the duplicates of links, this continues after `heal_at`.
std::optional<Schedule> draw_repetition(const GeneratorInput& input);

}  // namespace conclave
