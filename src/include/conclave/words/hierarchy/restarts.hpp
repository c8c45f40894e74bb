// The number of incidents that a manager tolerates, unless the scenario sets `restarts`.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace conclave {

/// Returns 3, or half of the subordinates if that is more. A manager that loses so many at once is probably the one
/// that is cut off.
constexpr std::uint32_t restarts_borne(std::size_t reports) {
  return static_cast<std::uint32_t>(std::max<std::size_t>(3, reports / 2));
}

}  // namespace conclave
