#include "simulator/engine/tcp/congestion_window.hpp"

#include <chrono>
#include <cmath>

namespace conclave {

namespace {

constexpr double kCubicC = 0.4;
constexpr double kCubicBeta = 0.7;
constexpr double kRenoFriendlyAlpha = 3 * (1 - kCubicBeta) / (1 + kCubicBeta);

/// Computes the cube root by Newton's method, because std::cbrt differs between C libraries. Requires 0 <= value <
/// 64^3.
double cube_root(double value) {
  if (value <= 0) return 0;
  double root = 64;
  for (int step = 0; step < 32; step++) root = (2 * root + value / (root * root)) / 3;
  return root;
}

}  // namespace

void CongestionWindow::grow(Time now, std::uint32_t acknowledged, Duration round_trip) {
  if (in_slow_start()) {
    window_ = std::max(window_, std::min({window_ + acknowledged, threshold_, 2.0 * peak_}));
  } else if (peak_ >= segments()) {
    avoid_congestion(now, acknowledged, round_trip);
  }
}

void CongestionWindow::note_queueing(Duration delay, Duration round_trip) {
  constexpr double kWindowMin = 16;
  constexpr Duration kDelayMin = std::chrono::milliseconds(4), kDelayMax = std::chrono::milliseconds(16);
  if (in_slow_start() && window_ >= kWindowMin && delay >= std::clamp(round_trip / 8, kDelayMin, kDelayMax))
    threshold_ = window_;
}

void CongestionWindow::avoid_congestion(Time now, double acknowledged, Duration round_trip) {
  if (epoch_ == kNever) {
    epoch_ = now;
    plateau_ = std::max(plateau_, window_);
    to_plateau_ = cube_root((plateau_ - window_) / kCubicC);
    reno_window_ = window_;
  }

  const double share = acknowledged / window_;
  reno_window_ += kRenoFriendlyAlpha * share;

  const double past = seconds(now + round_trip - epoch_) - to_plateau_;
  const double target = std::max(plateau_ + kCubicC * past * past * past, reno_window_);
  window_ += std::clamp((target - window_) * std::min(1.0, share), 0.0, acknowledged / 2);
}

void CongestionWindow::reduce() {
  plateau_ = window_ < plateau_ ? window_ * (1 + kCubicBeta) / 2 : window_;  // fast convergence
  window_ = threshold_ = std::max(2.0, std::floor(window_ * kCubicBeta));
  epoch_ = kNever;
  peak_ = 0;
}

void CongestionWindow::restart(std::int64_t timeouts) {
  threshold_ = std::max(threshold_, 0.75 * window_);
  const double halved = std::ldexp(window_, -static_cast<int>(std::min<std::int64_t>(timeouts, 64)));
  window_ = std::max(halved, std::min<double>(window_, initial_));
  peak_ = 0;
}

void CongestionWindow::pause(Time now, Duration idle) {
  if (epoch_ != kNever) epoch_ = std::min(now, epoch_ + idle);
}

}  // namespace conclave
