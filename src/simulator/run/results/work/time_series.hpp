// The time series of one kind of work: what was offered, completed, failed and open in each step, and its latency.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "observers/ledgers/work_account.hpp"

namespace conclave {

/// Returns zero for a period without length.
inline double rate_per_second(std::uint64_t count, Duration period) {
  return period > Duration::zero() ? static_cast<double>(count) * 1e9 / static_cast<double>(period.count()) : 0;
}

/// A time outside the ascending `borders` belongs to the nearest step. Requires two borders.
std::size_t step_containing(const std::vector<Time>& borders, Time at);

/// The `steps` of a time series between the ascending `borders`.
nlohmann::ordered_json work_steps(const WorkAccount& account, const std::vector<Time>& borders, Time end);

/// A member of `over_time`. Its totals are those of the account's period. Its steps begin at `after` and go on while
/// work is open. `is_finished` says that all work has ended; otherwise the last step may be shorter than `every`.
/// Latencies are those of the units that were offered from `after` on.
nlohmann::ordered_json time_series(const WorkAccount& account, Time after, Duration every, Time end, bool is_finished);

}  // namespace conclave
