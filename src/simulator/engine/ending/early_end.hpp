// The end of a run that an agent requests (core/work/run_end.hpp).
#pragma once

#include <algorithm>
#include <tuple>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

/// The run ends one lookahead after the request, because the windowed executor may have run other agents that far
/// already. So both executors handle the same inputs, and steps can follow the request. An immediate end would need the
/// exact executor for every scenario with Python.
struct EarlyEnd {
  /// The limit of that delay, and therefore of the lookahead in a run that can end early.
  static constexpr Duration kDelayMax = std::chrono::milliseconds(10);

  Time at = kNever;  ///< no later input is handled
  Time requested = kNever;
  AgentId by = kNobody;

  /// The earliest request counts, whatever the order of the calls.
  void request(AgentId agent, Time time, Duration smallest_latency) {
    if (std::tie(requested, by) <= std::tie(time, agent)) return;
    *this = {time + std::min(smallest_latency, kDelayMax), time, agent};
  }
};

}  // namespace conclave
