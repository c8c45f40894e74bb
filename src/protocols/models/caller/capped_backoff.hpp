// The note for a stated `backoff` whose doubling ends at a `backoff_cap` that the user has not set.
#pragma once

#include "core/backoff.hpp"
#include "core/derivation.hpp"
#include "protocols/models/caller/caller_options.hpp"

namespace conclave {

/// `caller` is the option of that name.
inline void note_capped_backoff(const CallerOptions& caller, Derivation& derivation) {
  if (!derivation.given("caller.backoff") || derivation.given("caller.backoff_cap") || caller.retries == 0) return;
  if (backed_off(caller.backoff, caller.retries - 1) > caller.backoff_cap)
    derivation.note("caller.backoff", "doubles with each retry, but the default of `backoff_cap` allows only " +
                                          text(caller.backoff_cap));
}

}  // namespace conclave
