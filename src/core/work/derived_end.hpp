// The limit of a run without `stop_at` (run/judge/decided_end.hpp).
#pragma once

#include "core/time.hpp"

namespace conclave {

/// The time limit of such a run.
inline constexpr Duration kNoStopAt = kLongestDuration;

}  // namespace conclave
