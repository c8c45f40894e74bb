// Turns a sweep's `hold` into overrides, so that `conclave run --set` reproduces every run.
//
// A held point states all options of its reference's components, as a recorded scenario does. Stating only those that
// differ would not do, because some timers switch a mode or shift other timers when they are stated alone.
//
// For example, a held point that states `batch_bytes` also needs `adapt_batches: false` for a fixed size. The reference
// point itself runs unchanged. These are not held:
//
//   - Options that the point or its scenario states, and defaults that follow from those without a derivation, such as
//     an auction's `scoring`.
//   - Everything outside the options of a stack, such as hosts, faults, workloads and checks.
//   - Options that have no effect in the reference, such as `round` of a sealed auction.
//   - Lists, and the values that are not derived in a section such as `job`.
//   - Options that must fit the group or the workload: `f`, `first_leader`, a consensus client's `outstanding`,
//     `electors`, `needed` of `coded`, and `rounds` and `until` of gossip.
//   - Options that the reference leaves unset, such as gossip's `fanout` and `k`. If another point derives one, the
//     line below the table names it.
#pragma once

#include <string>
#include <string_view>

#include "tools/sweep/campaign.hpp"

namespace conclave {

/// Sets `plan.held` and `plan.warnings` if the sweep has `hold`. Builds each reference point in a child process, but
/// runs none. Returns the errors, if any.
std::string hold_options(Campaign& campaign);

/// False if `hold` leaves this option of a protocol or layer to each point (core/options/unheld_options.hpp).
bool may_hold(std::string_view component, std::string_view option);

}  // namespace conclave
