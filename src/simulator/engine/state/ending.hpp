// When one run ends: at `stop_at`, or earlier by the request of an agent or by an EndRule.
#pragma once

#include <algorithm>

#include "simulator/engine/ending/early_end.hpp"
#include "simulator/engine/ending/end_rule.hpp"

namespace conclave {

class Ending {
 public:
  explicit Ending(Time stop_at) : stop_at_(stop_at) {}

  Time stop_at() const { return stop_at_; }
  /// No later input is handled. It can become earlier during a step.
  Time last_instant() const { return std::min(stop_at_, early_end_.at); }

  /// An agent asks for the end of the run.
  void request(AgentId agent, Time time, Duration smallest_latency) {
    early_end_.request(agent, time, smallest_latency);
  }
  bool is_by_agent() const { return early_end_.by != kNobody; }
  const EarlyEnd& early_end() const { return early_end_; }

  /// The next pause of the PausingExecutor. No input at or after it is handled ahead of time.
  Time next_pause() const { return next_pause_; }
  void pause_at(Time time) { next_pause_ = time; }

  /// Records that the EndRule allows the end at a pause. If `ends`, the run ends before that pause, and an agent's
  /// request for a later end no longer counts.
  void settle(SettledPoint point, bool ends) {
    settled_ = point;
    if (ends) early_end_ = {.at = point.at - Duration(1)};
  }
  const SettledPoint& settled() const { return settled_; }

 private:
  Time stop_at_;
  EarlyEnd early_end_;
  Time next_pause_ = kNever;
  SettledPoint settled_;
};

}  // namespace conclave
