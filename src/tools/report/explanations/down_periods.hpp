// The periods in which agents were crashed, paused or on a host that was off.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "tools/report/causality/causal_trace.hpp"
#include "tools/report/explanations/known_faults.hpp"

namespace conclave {

struct DownPeriod {
  std::uint32_t agent = 0;
  std::size_t row = 0;  ///< the row that begins the period; CausalTrace::kNone if the host is off from the start
  std::int64_t from_ns = 0;
  std::int64_t until_ns = nanoseconds(kNever);
};

/// Returns the periods in the order of their beginnings. Those of one agent can overlap.
std::vector<DownPeriod> down_periods(const CausalTrace& trace, const KnownFaults& faults);

}  // namespace conclave
