// The share of a sender's recent segments that were lost. A loss counts only when TCP has repaired it.
//
// Losses without a long pause between them form a period of loss, and the share is zero once that period has ended.
// It ends after a pause as long as the period itself, within limits. A fixed pause would not do: under lasting loss,
// the timeouts of TCP and of the protocol double, so a stalled sender meets its next loss ever later.
#pragma once

#include <cstdint>

#include "core/time.hpp"

namespace conclave {

class RecentSegmentLoss {
 public:
  /// Older segments count half whenever there are too many, so the share follows a changing rate of loss.
  void on_written(std::uint64_t segments) {
    constexpr std::uint64_t kSegmentsRemembered = 2000;
    for (; written_ > kSegmentsRemembered; written_ /= 2) repaired_ /= 2;
    written_ += segments;
  }
  void on_lost(Time now, std::uint64_t segments);
  /// A retransmission has been acknowledged. It counts only as far as on_lost() has reported losses.
  void on_repaired(std::uint64_t segments);

  double share(Time now) const;

 private:
  std::uint64_t written_ = 0;
  std::uint64_t unrepaired_ = 0;
  std::uint64_t repaired_ = 0;
  Time period_began_{};
  /// The time at which the period ends unless another segment is lost before it.
  Time period_ends_{};
};

}  // namespace conclave
