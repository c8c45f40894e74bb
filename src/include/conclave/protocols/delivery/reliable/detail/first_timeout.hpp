// The timeout with which an adaptive timer begins for a new receiver. In a large group nearly every message is the
// first of its pair, so the round trips that the sender has measured to others replace the configured `timeout`.
//
// A single slow or Byzantine receiver must not delay the repairs for the others. So only two different receivers can
// together raise the value above `timeout`.
#pragma once

#include <algorithm>

#include "core/assert.hpp"
#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

class FirstTimeout {
 public:
  /// The value is `initial` until a measurement. It never falls below `least`, which should cover the most distant
  /// receiver, because the measured ones may all be near.
  FirstTimeout(Duration initial, Duration least) : other_(initial), least_(std::min(least, initial)) {}

  void measured(AgentId receiver, Duration round_trip) {
    CONCLAVE_ASSERT(receiver != kNobody && round_trip > Duration::zero());
    if (latest_receiver_ != kNobody && receiver != latest_receiver_) other_ = latest_;
    latest_receiver_ = receiver;
    latest_ = 2 * std::min(round_trip, kLongestDuration / 2);
  }

  Duration value() const { return std::max(std::min(latest_, other_), least_); }

 private:
  AgentId latest_receiver_ = kNobody;
  Duration latest_ = kLongestDuration;  ///< Twice the latest round trip.
  Duration other_;                      ///< Twice the latest round trip to another receiver, or the initial value.
  Duration least_;
};

}  // namespace conclave
