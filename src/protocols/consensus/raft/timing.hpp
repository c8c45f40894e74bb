// The timers of Raft, either continuous as in the paper or counted in ticks as in etcd.
//
// With ticks, each replica has a periodic tick with a random phase, and a timeout of k ticks expires at the k-th tick
// after it was set. It is therefore up to one tick shorter than k tick intervals. The ticks themselves are computed,
// not simulated: only the one at which a timeout expires is an event.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "core/protocol.hpp"

namespace conclave {

class RaftTiming {
 public:
  explicit RaftTiming(std::optional<Duration> tick) : tick_(tick) {}

  /// Samples the phase of the ticks. Call it at each start and restart.
  void start(const View& view) {
    if (tick_) origin_ = view.now - Duration(sample(view, tick_->count()));
  }

  /// The time from now until a timeout expires.
  Duration after(const View& view, Duration timeout) const {
    return tick_ ? last_tick(view.now) + ticks(timeout) * *tick_ - view.now : timeout;
  }
  /// The time until a timeout with a random addition expires. The addition is up to `spread`, or has fewer ticks than
  /// `spread`.
  Duration after(const View& view, Duration timeout, Duration spread) const {
    if (!tick_) return timeout + Duration(sample(view, spread.count() + 1));
    return after(view, timeout) + sample(view, std::max<std::int64_t>(ticks(spread), 1)) * *tick_;
  }
  /// True if a timeout that was set at `since` has expired.
  bool expired(const View& view, Time since, Duration timeout) const {
    return tick_ ? view.now - last_tick(since) >= ticks(timeout) * *tick_ : view.now - since >= timeout;
  }
  /// The minimum duration of a timeout, whatever the phase.
  Duration shortest(Duration timeout) const { return tick_ ? (ticks(timeout) - 1) * *tick_ : timeout; }

 private:
  static std::int64_t sample(const View& view, std::int64_t bound) {
    return static_cast<std::int64_t>(view.random.below(static_cast<std::uint64_t>(bound)));
  }
  /// The number of ticks in a duration, rounded up.
  std::int64_t ticks(Duration duration) const { return (duration + *tick_ - Duration(1)) / *tick_; }
  Time last_tick(Time at) const { return at - (at - origin_) % *tick_; }

  std::optional<Duration> tick_;
  /// The time of a tick that is not after the latest start.
  Time origin_{};
};

}  // namespace conclave
