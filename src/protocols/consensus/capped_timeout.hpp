// The note for a stated growth of the timeout that ends at a `timeout_max` which the user has not set.
#pragma once

#include "core/derivation.hpp"
#include "core/units.hpp"

namespace conclave {

inline void note_capped_growth(std::string_view option, Duration timeout_max, Derivation& derivation) {
  if (derivation.given(option) && !derivation.given("timeout_max"))
    derivation.note(option, "lengthens the timeout only up to " + text(timeout_max) + ", the default of `timeout_max`");
}

inline void note_capped_timeout(Factor backoff, Duration timeout_max, Derivation& derivation) {
  if (backoff.millionths > Factor::kOne) note_capped_growth("backoff", timeout_max, derivation);
}

}  // namespace conclave
