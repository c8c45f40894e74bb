// The fault timeline of a run: when each of the scenario's faults was in force, and what it did.
//
// A `bandwidth` fault counts the messages from or to its agents. The trace has no routes, so simultaneous outages of
// core links, or of a platform file's links, share one count of lost messages.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "core/options/time_window.hpp"
#include "tools/report/explanations/down_periods.hpp"

namespace conclave {

/// What the trace tells of one fault.
struct TracedEffects {
  std::uint64_t stopped = 0;       ///< The agents that the fault took down at least once.
  std::uint64_t lost = 0;          ///< The messages that were dropped, or that reached a crashed agent.
  std::uint64_t delivered = 0;     ///< The copies that arrived although the fault acted on them.
  std::uint64_t duplicates = 0;    ///< The further copies of a message among `delivered`.
  std::uint64_t reports = 0;       ///< The records in which a behaviour reports an action.
  std::uint64_t lost_jointly = 0;  ///< The messages that this outage or a simultaneous one has dropped.
  std::uint64_t limited = 0;  ///< The messages delivered from or to agents while the fault limited their bandwidth.
  std::int64_t slowest_limited_ns = 0;             ///< The longest time that one of those took.
  std::map<std::string, std::uint64_t> actions{};  ///< The number of reports with each of the first few texts.
  std::set<std::uint32_t> agents{};                ///< The agents that it took down, or at which it has acted.
};

struct FaultPeriods {
  std::string fault;                ///< such as `partition between seller and bidder`
  std::string kind;                 ///< such as `partition`
  std::vector<TimeWindow> periods;  ///< ascending and disjoint; one that never ends lasts until kNever
  std::string entry{};              ///< such as `faults[2]`; empty for downtime that no entry explains
  TracedEffects effects{};
};

/// Returns the faults in the order of the scenario. A fault that takes agents down or stalls their disks lasts as long
/// as that does. One with `when` has the times of its effects. Any other has its planned period, but a behaviour only
/// if it has had an effect. A fault that was never in force has no periods. `metrics` is that file of the run, or null.
std::vector<FaultPeriods> fault_periods(const CausalTrace& trace, const nlohmann::ordered_json& metrics,
                                        const KnownFaults& faults, std::span<const DownPeriod> down);

}  // namespace conclave
