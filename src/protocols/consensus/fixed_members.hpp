// A check for components that count the signed replies of a group of replicas against one threshold.
#pragma once

#include <fmt/format.h>

#include <string_view>

#include "core/diagnostics.hpp"
#include "core/roster.hpp"

namespace conclave {

/// Reports replicas with `members` or `changes`. `replicas` is null if the group does not exist.
inline void require_fixed_members(std::string_view user, const Group* replicas, Location at, Diagnostics& diagnostics) {
  if (replicas && replicas->plan)
    diagnostics.error(at, fmt::format("`{}` needs replicas with fixed members", user),
                      fmt::format("remove `members` and `changes` from the group `{}`", replicas->name));
}

}  // namespace conclave
