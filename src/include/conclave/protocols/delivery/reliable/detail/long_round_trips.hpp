// Tells a lasting queue from a pause. Either makes round trips long, but a pause only those that span it.
//
// A sender waits for a measured round trip even beyond `cap`, because a copy would only lengthen the queue. That wait
// ends at `cap` while a pause can explain the long round trips. After a pause, the first repaired loss restarts the
// measurement. So a pause delays the repair of later losses once, by about `cap`.
#pragma once

#include <cstdint>

#include "core/time.hpp"

namespace conclave {

/// A message that leaves after the first long round trip has ended decides: if it takes long too, there is a queue.
class LongRoundTrips {
 public:
  void note_long(Time sent, Time acknowledged) {
    if (cause_ == Cause::none || cause_ == Cause::pause) {
      cause_ = Cause::unknown;
      first_ended_at_ = acknowledged;
    } else if (sent >= first_ended_at_) {
      cause_ = Cause::queue;
    }
  }
  void note_short(Time sent) {
    if (cause_ == Cause::queue) reset();
    if (cause_ == Cause::unknown && sent >= first_ended_at_) cause_ = Cause::pause;
  }
  /// The estimate of the round trip no longer reflects the long ones.
  void reset() { *this = {}; }

  bool may_be_pause() const { return cause_ == Cause::unknown; }
  bool was_pause() const { return cause_ == Cause::pause; }
  bool operator==(const LongRoundTrips&) const = default;

 private:
  enum class Cause : std::uint8_t { none, unknown, queue, pause };

  Cause cause_ = Cause::none;
  Time first_ended_at_{};
};

}  // namespace conclave
