// Advice for users who state the size of a batch that Conclave has derived or suggested.
#pragma once

#include <fmt/format.h>

#include <string>

#include "core/groups/group_stack.hpp"
#include "core/traits.hpp"
#include "core/units.hpp"

namespace conclave {

/// Elections have no backoff, and their derived timers shrink with a stated size. So the size needs the present timers.
/// Returns a clause that names them, or an empty text for a protocol without elections. `options` may be null.
inline std::string timers_to_keep(const ReplicaTraits& traits, const Value* options) {
  const auto timeout = option_in<Duration>(options, traits.leader_timeout);
  const auto spread = option_in<Duration>(options, traits.leader_timeout_spread);
  if (!timeout || !spread) return {};
  return fmt::format("; a stated size needs `{}: {}` and `{}: {}`", traits.leader_timeout, text(*timeout),
                     traits.leader_timeout_spread, text(*spread));
}

}  // namespace conclave
