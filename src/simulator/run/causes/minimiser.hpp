// Delta debugging (Zeller and Hildebrandt, 2002): finds a part of a list that still fails.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

namespace conclave {

using Positions = std::vector<std::size_t>;

/// Returns the positions from 0 to `count` - 1.
Positions all_positions(std::size_t count);

/// Removes ever smaller blocks, the last first, until no single position can be removed. Keeps the order. The last
/// candidate that has failed is the result, so the predicate may adopt each one. Requires that `failing` fails.
Positions minimise(Positions failing, const std::function<bool(const Positions&)>& fails);

/// Finds the same result from up to `width` candidates at once, of which `first_failing` returns the first that fails.
/// The empty candidate comes alone.
Positions minimise(Positions failing, std::size_t width,
                   const std::function<std::optional<std::size_t>(const std::vector<Positions>&)>& first_failing);

}  // namespace conclave
