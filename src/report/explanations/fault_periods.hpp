// The fault timeline of a run: when each of the scenario's faults was in force.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/options/time_window.hpp"
#include "report/explanations/down_periods.hpp"

namespace conclave {

struct FaultPeriods {
  std::string fault;                ///< such as `partition between seller and bidder`
  std::string kind;                 ///< such as `partition`
  std::vector<TimeWindow> periods;  ///< ascending and disjoint; one that never ends lasts until kNever
};

/// Returns the faults in the order of the scenario. A fault that takes agents down or stalls their disks lasts as long
/// as that does. One with `when` has the times of its effects. Any other has its planned period, but a behaviour only
/// if it has had an effect.
std::vector<FaultPeriods> fault_periods(const CausalTrace& trace, const KnownFaults& faults,
                                        std::span<const DownPeriod> down);

}  // namespace conclave
