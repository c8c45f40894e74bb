// The size that a group needs to tolerate the faults that it had.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>

#include "core/roster.hpp"

namespace conclave {

/// Returns a clause such as "tolerating 2 needs `count: 7`". Requires that the group's members have equal weights.
inline std::string group_size_advice(const Group& group, std::uint64_t faulty, bool only_crashes) {
  const std::uint64_t needed = (only_crashes ? 2U : 3U) * faulty + 1;
  // The group is large enough, so an option of its protocol has lowered the bound.
  if (needed <= group.agents.count) return "change `count`";
  return fmt::format("tolerating {} needs `count: {}`", faulty, needed);
}

}  // namespace conclave
