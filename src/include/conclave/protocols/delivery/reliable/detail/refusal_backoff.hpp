// When a sender repeats the next message in sequence, for which its receiver has no room.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "core/assert.hpp"
#include "core/time.hpp"

namespace conclave {

/// The first refusal is answered at once. After each further one, the sender waits for a fixed share of the time since
/// the first. So the copies grow with the logarithm of that time, and free space is found at most that share later.
class RefusalBackoff {
 public:
  /// Returns the wait before the next copy, which is at most `most`. Requires a number from 1 on.
  Duration note_refusal(std::uint64_t sequence, Time now, Duration most) {
    CONCLAVE_ASSERT(sequence > 0);
    if (std::exchange(sequence_, sequence) != sequence) first_refused_at_ = now;
    const Duration wait = std::clamp((now - first_refused_at_) / kWaitDivisor, Duration::zero(), most);
    is_waiting_ = wait > Duration::zero();
    return wait;
  }
  /// Ends the backoff, because the receiver may have room now.
  void reset() { *this = {}; }

  /// True if only the end of its wait may repeat this message.
  bool holds_back(std::uint64_t sequence) const { return is_waiting_ && sequence == sequence_; }
  bool operator==(const RefusalBackoff&) const = default;

 private:
  static constexpr std::int64_t kWaitDivisor = 4;

  std::uint64_t sequence_ = 0;  ///< The refused message, or 0 if there is none.
  Time first_refused_at_{};
  bool is_waiting_ = false;
};

}  // namespace conclave
