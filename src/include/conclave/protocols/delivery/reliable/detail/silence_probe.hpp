// Limits the retransmissions to a receiver that has fallen silent. One message is the probe and follows its own
// backoff. A few small ones may accompany its first attempts, because the silence may be random loss.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "core/assert.hpp"
#include "core/time.hpp"

namespace conclave {

/// Guarantees the limits on the messages that accompany a probe, and that only a measurement shortens the backoff.
class SilenceProbe {
 public:
  /// The number of the probe, or 0 while the receiver answers. That message may have been given up since.
  std::uint64_t sequence() const { return sequence_; }
  /// The longest wait of a probe since the last measurement of the round trip.
  Duration backoff() const { return backoff_; }

  /// This message becomes the probe.
  void choose(std::uint64_t number) {
    CONCLAVE_ASSERT(number > 0);
    sequence_ = number;
  }
  /// This message is retransmitted as the probe. Later probes and their companions wait at least for `waited`.
  void on_attempt(std::uint64_t number, Duration waited) {
    choose(number);
    backoff_ = std::max(backoff_, waited);
    companions_ = companion_bytes_ = 0;
  }
  /// Returns true, and counts the message, if it may accompany the probe's last attempt. Requires a probe.
  bool admit(Time now, Time last_sent, std::uint64_t bytes) {
    CONCLAVE_ASSERT(sequence_ > 0);
    if (unanswered_ >= kUnansweredMax || now < last_sent + backoff_) return false;
    if (companions_ >= kCompanionsMax || companion_bytes_ + bytes > kCompanionBytesMax) return false;
    companions_++;
    unanswered_++;
    companion_bytes_ += static_cast<std::uint32_t>(bytes);
    return true;
  }

  /// True if a new message may cause an attempt ahead of the probe's backoff.
  bool allows_early_attempt(Time now) const { return now >= next_early_attempt_at_; }
  void on_early_attempt(Time now, Duration timeout, Duration silence) {
    CONCLAVE_ASSERT(allows_early_attempt(now));
    next_early_attempt_at_ = now + std::max(timeout, silence / kSilenceDivisor);
  }

  /// An acknowledgement ends the silence. Returns the number of the probe, or 0 if there was none.
  std::uint64_t on_answer(bool names_open_message) {
    if (names_open_message) unanswered_ = 0;
    return std::exchange(sequence_, 0);
  }
  void on_measurement() { backoff_ = {}; }

  bool operator==(const SilenceProbe&) const = default;

 private:
  /// The limits on the messages that accompany one attempt of the probe.
  static constexpr std::uint32_t kCompanionsMax = 8;
  static constexpr std::uint64_t kCompanionBytesMax = 8192;
  /// After this many unanswered companions, random loss is an unlikely cause, and only the probe is sent.
  static constexpr std::uint32_t kUnansweredMax = 32;
  /// Early attempts are this fraction of the silence apart, so they find its end that much later at most.
  static constexpr std::int64_t kSilenceDivisor = 16;

  std::uint64_t sequence_ = 0;
  std::uint32_t companions_ = 0;
  std::uint32_t companion_bytes_ = 0;
  std::uint32_t unanswered_ = 0;  ///< The companions since the last acknowledgement of an open message.
  Duration backoff_{};
  Time next_early_attempt_at_{};
};

}  // namespace conclave
