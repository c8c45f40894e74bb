// The share of a sender's recent segments that were lost. The sender learns of a loss only when TCP has repaired it.
#pragma once

#include <algorithm>
#include <cstdint>

namespace conclave {

class RecentSegmentLoss {
 public:
  /// Older segments count half whenever there are too many, so the share returns to zero after the loss has ended.
  void on_written(std::uint64_t segments) {
    constexpr std::uint64_t kSegmentsRemembered = 2000;
    for (; written_ > kSegmentsRemembered; written_ /= 2) repaired_ /= 2;
    written_ += segments;
  }
  void on_lost(std::uint64_t segments) { unrepaired_ += segments; }
  /// A retransmission has been acknowledged. It counts only as far as on_lost() has reported losses.
  void on_repaired(std::uint64_t segments) {
    const std::uint64_t repaired = std::min(segments, unrepaired_);
    unrepaired_ -= repaired;
    repaired_ += repaired;
  }

  double share() const {
    return repaired_ == 0 ? 0 : static_cast<double>(repaired_) / static_cast<double>(written_ + repaired_);
  }

 private:
  std::uint64_t written_ = 0;
  std::uint64_t unrepaired_ = 0;
  std::uint64_t repaired_ = 0;
};

}  // namespace conclave
