// The liveness bound of a protocol that has a `caller` section.
#pragma once

#include <cstdint>

#include "core/groups/group_stack.hpp"

namespace conclave {

/// Each attempt of each turn can time out at each provider.
inline Duration longest_conversation(const Value& options, std::uint32_t) {
  const Value* caller = options.find("caller");
  const Value* fallbacks = caller ? caller->find("fallbacks") : nullptr;
  const Duration attempt = option_in<Duration>(caller, "timeout").value_or(Duration()) +
                           option_in<Duration>(caller, "backoff_cap").value_or(Duration());
  const std::uint64_t attempts =
      (1 + option_in<std::uint64_t>(caller, "retries").value_or(0)) * (1 + (fallbacks ? fallbacks->items.size() : 0));
  return repeated(repeated(attempt, attempts), option_in<std::uint64_t>(options.find("calls"), "turns").value_or(1));
}

}  // namespace conclave
