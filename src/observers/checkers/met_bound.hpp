// The verdict of a liveness check whose bound all units of work have met.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "core/checker.hpp"
#include "observers/ledgers/older_work.hpp"

namespace conclave {

/// Adds the waits that did not count against the bound.
inline Verdict met_bound(std::string detail, std::uint64_t judged, bool has_queued, Time heal_at) {
  if (has_queued) detail += kQueuedWorkText;
  if (heal_at > kStartOfRun) detail += "; the time before `heal_at` does not count";
  return {.detail = std::move(detail), .judged = judged};
}

}  // namespace conclave
