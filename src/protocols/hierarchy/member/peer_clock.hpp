// Translates the timestamps of one peer's heartbeats to this member's monotonic clock, if clocks can drift.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/time.hpp"

namespace conclave {

class PeerClock {
 public:
  /// Takes a heartbeat, and returns when it would have arrived if it had been as fast as the fastest recent one.
  Time earliest_arrival(Time sent, Time arrived) {
    if (beats_++ % kBeatsPerPeriod == 0) {
      previous_ = current_;
      current_ = Duration::max();
    }

    sent = std::clamp(sent, kStartOfRun, kFarFuture);
    current_ = std::min(current_, arrived - sent);
    return sent + std::min(previous_, current_);
  }

 private:
  /// Older heartbeats are forgotten after two periods, so the estimate follows a drift or a freeze.
  static constexpr std::uint64_t kBeatsPerPeriod = 16;

  std::uint64_t beats_ = 0;
  /// The least difference between arrival and timestamp in each period: the clock offset plus the transit time.
  Duration previous_ = Duration::max();
  Duration current_ = Duration::max();
};

}  // namespace conclave
