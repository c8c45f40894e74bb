// The fault timeline of a run: when each of the scenario's faults was in force, and what it did.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "core/options/time_window.hpp"
#include "tools/report/explanations/down_periods.hpp"

namespace conclave {

/// Counts of the events that name a fault.
struct TracedEffects {
  std::uint64_t stopped = 0;     ///< The agents that the fault took down at least once.
  std::uint64_t lost = 0;        ///< The messages that were dropped, or that reached a crashed agent.
  std::uint64_t delivered = 0;   ///< The copies that arrived although the fault acted on them.
  std::uint64_t duplicates = 0;  ///< The further copies of a message among `delivered`.
  std::uint64_t reports = 0;     ///< The records in which a behaviour reports an action.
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
/// if it has had an effect. A fault that was never in force has no periods.
std::vector<FaultPeriods> fault_periods(const CausalTrace& trace, const KnownFaults& faults,
                                        std::span<const DownPeriod> down);

}  // namespace conclave
