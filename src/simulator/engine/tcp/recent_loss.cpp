#include "simulator/engine/tcp/recent_loss.hpp"

#include <algorithm>
#include <chrono>

namespace conclave {

void RecentSegmentLoss::on_lost(Time now, std::uint64_t segments) {
  if (now >= period_ends_) {
    period_began_ = now;
    unrepaired_ = 0;
    repaired_ = 0;
  }
  unrepaired_ += segments;

  constexpr Duration kShortestPause = std::chrono::seconds(10), kLongestPause = std::chrono::seconds(120);
  period_ends_ = now + std::clamp(now - period_began_, kShortestPause, kLongestPause);
}

void RecentSegmentLoss::on_repaired(std::uint64_t segments) {
  const std::uint64_t repaired = std::min(segments, unrepaired_);
  unrepaired_ -= repaired;
  repaired_ += repaired;
}

double RecentSegmentLoss::share(Time now) const {
  if (repaired_ == 0 || now >= period_ends_) return 0;
  return static_cast<double>(repaired_) / static_cast<double>(written_ + repaired_);
}

}  // namespace conclave
