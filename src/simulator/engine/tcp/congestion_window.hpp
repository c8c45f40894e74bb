// The congestion window of one connection, in segments: slow start (RFC 5681), Cubic (RFC 9438) and the restart after
// idle (RFC 2861). As in Linux, a window that is not used does not grow.
//
// In slow start the window therefore doubles in each round trip only up to twice what was used. It restarts after idle
// only if nothing is in flight.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>

#include "core/estimates/tcp.hpp"

namespace conclave {

class CongestionWindow {
 public:
  explicit CongestionWindow(std::uint32_t initial) : window_(initial), initial_(initial) {}

  std::uint32_t segments() const { return static_cast<std::uint32_t>(window_); }
  bool in_slow_start() const { return window_ < threshold_; }

  void note_in_flight(std::uint32_t segments) { peak_ = std::max(peak_, segments); }
  void grow(Time now, std::uint32_t acknowledged, Duration round_trip);
  /// HyStart: ends slow start if the first burst of a round has waited for so long on a path with this round trip.
  void note_queueing(Duration delay, Duration round_trip);
  /// Shrinks the window after a loss.
  void reduce();
  /// Shrinks the window to one segment after a retransmission timeout.
  void collapse() { window_ = 1; }
  /// Halves the window for each timeout of idleness, down to the initial window.
  void restart(std::int64_t timeouts);
  /// Stops Cubic's clock for a time in which nothing was sent.
  void pause(Time now, Duration idle);

 private:
  static constexpr double kUnlimited = std::numeric_limits<double>::max();

  void avoid_congestion(Time now, double acknowledged, Duration round_trip);

  double window_;
  double threshold_ = kUnlimited;
  double plateau_ = 0;      ///< Cubic's W_max
  double to_plateau_ = 0;   ///< Cubic's K, in seconds
  double reno_window_ = 0;  ///< Cubic's W_est
  Time epoch_ = kNever;     ///< when congestion avoidance began
  std::uint32_t initial_;
  std::uint32_t peak_ = 0;  ///< the most segments in flight since the window last shrank
};

}  // namespace conclave
