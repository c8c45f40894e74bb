// How long an answer may take: RFC 6298, "Computing TCP's Retransmission Timer". Integer arithmetic, so the same bits
// on every machine.
#pragma once

#include <algorithm>

#include "core/time.hpp"

namespace conclave {

class RoundTrip {
 public:
  /// `initial` until the first measurement, and nothing below `least` or above `most`.
  RoundTrip(Duration initial, Duration least, Duration most) : timeout_(initial), least_(least), most_(most) {}

  /// An answer took `sample`. Requires that it is known to which attempt it was an answer (Karn's algorithm): acks name
  /// the attempt.
  void measured(Duration sample) {
    if (smoothed_ == Duration::zero()) {
      smoothed_ = sample;
      variation_ = sample / 2;
    } else {
      const Duration error = smoothed_ > sample ? smoothed_ - sample : sample - smoothed_;
      variation_ += (error - variation_) / 4;  // beta = 1/4
      smoothed_ += (sample - smoothed_) / 8;   // alpha = 1/8
    }
    latest_ = sample;
    timeout_ = std::clamp(estimate(), least_, most_);
  }

  /// An answer took `sample` and came after its message had been retransmitted. The averages follow such a jump too
  /// slowly, so they restart from it (RFC 4015, step 11).
  void measured_late(Duration sample) {
    smoothed_ = std::max(smoothed_, sample);
    variation_ = std::max(variation_, sample / 2);
    latest_ = sample;
    timeout_ = std::clamp(estimate(), least_, most_);
  }

  /// What was sent then has had no answer until now: twice as long until the next answer says more (5.5), once for all
  /// that was on its way together.
  void missed(Time sent, Time now) {
    if (sent < doubled_) return;
    timeout_ = std::min(2 * timeout_, most_);
    doubled_ = now;
  }

  Duration timeout() const { return timeout_; }
  Duration smoothed() const { return smoothed_; }
  Duration variation() const { return variation_; }
  /// The time for which an answer may still be in a queue. Unlike timeout(), it has no upper limit, but it falls as
  /// soon as one answer is fast again. Zero before the first measurement.
  Duration queueing_bound() const { return std::min(estimate(), 2 * latest_); }

 private:
  Duration estimate() const { return smoothed_ + std::max(kGranularity, 4 * variation_); }  // K = 4

  static constexpr Duration kGranularity = std::chrono::microseconds(1);
  Duration smoothed_{};   ///< SRTT
  Duration variation_{};  ///< RTTVAR
  Duration latest_{};     ///< the last measurement
  Duration timeout_;
  Time doubled_{};  ///< last
  Duration least_;
  Duration most_;
};

}  // namespace conclave
