// A gap in service is a period in which some unit of work was open at every moment, and none completed. It measures an
// outage as clients see it. In a system that serves one unit at a time, it equals that unit's latency. Work that is
// lost while the system goes on serving waits only until a unit completes that was offered with it or later.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "observers/ledgers/work_account.hpp"

namespace conclave {

/// The object with `longest_gap_ns` and `longest_gap_from_ns` for the time from `after` to `end`; of equal gaps, the
/// first counts. `later_gap_ns` and `later_gap_from_ns` leave out the time before the first completion, so that a slow
/// start does not hide a failover. If there is no gap, its length is 0 and its start null.
nlohmann::ordered_json service_gaps_value(const WorkAccount& account, Time end, Time after = kStartOfRun);

}  // namespace conclave
