// Detects overload from late heartbeats. A manager that receives more messages than it can process handles its own
// heartbeat timer late.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/containers/agent_map.hpp"
#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

class Pulse {
 public:
  /// Sets the time at which the next heartbeat is due.
  void expect(Time due) { due_ = due; }
  /// Records the largest lag that a subordinate reports for its branch.
  void note(AgentId report, Duration lag) { lags_[report] = lag; }
  /// Returns the largest lag of this member and its branches; call it at a heartbeat. Forgets each subordinate for
  /// which `has` returns false.
  template <class Has>
  Duration lag(Time now, Has&& has) {
    lags_.erase_if([&](AgentId report) { return !has(report); });
    Duration most = std::max(Duration::zero(), now - due_);
    for (const auto& [report, theirs] : lags_) most = std::max(most, theirs);
    return most;
  }
  /// Counts one heartbeat. True if the lag has exceeded `most` at 3 or more in a row; relieved() resets the count.
  bool overloaded(Duration lag, Duration most) {
    constexpr std::uint32_t kBeats = 3;
    beats_late_ = lag > most ? beats_late_ + 1 : 0;
    return beats_late_ >= kBeats;
  }
  void relieved() { beats_late_ = 0; }

 private:
  Time due_;
  /// The lag that each subordinate has reported in its latest heartbeat.
  AgentMap<Duration> lags_;
  std::uint32_t beats_late_ = 0;
};

}  // namespace conclave
