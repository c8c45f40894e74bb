// A member's record of the heartbeats that it sends and receives.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/hierarchy/member/peer_clock.hpp"

namespace conclave {

class HeartbeatLog {
 public:
  /// True if the previous heartbeat still waits for the link.
  bool queued(Time now) const { return now < leaves_; }
  void on_send(const View& view) { leaves_ = view.now + view.backlog(); }

  /// The lag that the member's latest periodic heartbeat has reported.
  Duration lag() const { return lag_; }
  void note_lag(Duration lag) { lag_ = lag; }

  void count() { beats_++; }
  /// Returns true, and counts from zero again, if this many heartbeats have been counted.
  bool take_period(std::int64_t beats) {
    if (beats_ < beats) return false;
    beats_ = 0;
    return true;
  }

  /// Records a heartbeat that wrongly names this member as the sender's manager. Returns true if the sender is to be
  /// released: after the first such heartbeat, its new manager has had time to reach it.
  bool note_stray(AgentId sender) {
    if (++strays_[sender] <= kStraysTolerated) return false;
    strays_.erase(sender);
    return true;
  }

  /// The estimate of a subordinate's clock is needed only if some clock is imperfect.
  PeerClock& clock_of(AgentId subordinate) { return clocks_[subordinate]; }

 private:
  static constexpr int kStraysTolerated = 1;

  /// When the latest heartbeat reaches the front of the link's queue.
  Time leaves_;
  Duration lag_{};
  std::int64_t beats_ = 0;
  std::map<AgentId, int> strays_;
  std::map<AgentId, PeerClock> clocks_;
};

/// The root's heartbeats that the other electors have confirmed, and the lease that follows from them.
class RootLease {
 public:
  bool expired(Time now) const { return now > end_; }
  /// False for a root that needs no lease.
  bool excludes_rivals(Time now) const { return end_ != kFarFuture && now < end_; }
  Time end() const { return end_; }
  void extend_to(Time end) { end_ = end; }

  /// Begins the lease. The election counts as a confirmation by all electors.
  void begin(const View& view, const std::vector<AgentId>& electors) { begin(view, electors, view.now); }
  void begin(const View& view, const std::vector<AgentId>& electors, Time confirmed) {
    echoes_.clear();
    for (const AgentId each : electors)
      if (each != view.self) echoes_[each] = confirmed;
  }
  /// An elector confirms the heartbeat that was sent at `echo`. Returns true if that is its latest confirmation.
  bool confirm(AgentId elector, Time echo, Time now) {
    Time& latest = echoes_[elector];
    if (echo <= latest || echo > now) return false;
    latest = echo;
    return true;
  }
  /// The latest confirmed heartbeat of each elector.
  std::vector<Time> echoes() const {
    std::vector<Time> times;
    times.reserve(echoes_.size());
    for (const auto& [elector, time] : echoes_) times.push_back(time);
    return times;
  }

 private:
  std::map<AgentId, Time> echoes_;
  Time end_ = kFarFuture;
};

}  // namespace conclave
