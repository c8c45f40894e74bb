// Options that several liveness checkers can have, and that the loader, the derivation of bounds and the search use.
#pragma once

#include <string_view>

namespace conclave {

/// With this option, `within` does not run while older work is being completed (ledgers/older_work.hpp).
inline constexpr const char* kAfterOlderWorkOption = "after_older_work";
inline constexpr std::string_view kAfterOlderWorkMeaning =
    "count `within` from the last completion of older work, so that a queue is no violation; by default only a "
    "derived bound counts in that way";

/// Work that is requested this long after `heal_at` must be done. A search sets it, and adds such a request.
inline constexpr const char* kRecoveryOption = "recovery";

/// This option excuses work between agents that stay cut off from each other. It comes with a derived bound.
inline constexpr const char* kCutExcuseOption = "excuse_cut_off";

}  // namespace conclave
