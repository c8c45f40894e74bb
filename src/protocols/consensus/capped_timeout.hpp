// The note for a stated `backoff` whose growth ends at a `timeout_max` that the user has not set.
#pragma once

#include "core/derivation.hpp"
#include "core/units.hpp"

namespace conclave {

inline void note_capped_timeout(Factor backoff, Duration timeout_max, Derivation& derivation) {
  if (backoff.millionths > Factor::kOne && derivation.given("backoff") && !derivation.given("timeout_max"))
    derivation.note("backoff",
                    "lengthens the timeout only up to " + text(timeout_max) + ", the default of `timeout_max`");
}

}  // namespace conclave
