// The rate of a TCP connection under random loss, by the throughput equation of Padhye et al. (1998).
#pragma once

#include <algorithm>
#include <cmath>

#include "core/estimates/tcp.hpp"

namespace conclave {

/// Returns the mean time in seconds that one segment takes. `latency` is that of one way, and `loss` is a share.
inline double seconds_per_lossy_segment(Duration latency, double loss) {
  const auto in_seconds = [](Duration duration) { return static_cast<double>(duration.count()) / 1e9; };
  const double round_trip = 2 * in_seconds(latency), timeout = round_trip + in_seconds(kRetransmissionMarginMin);
  const double timeouts = std::min(1.0, 3 * std::sqrt(3 * loss / 8)) * loss * (1 + 32 * loss * loss);
  return round_trip * std::sqrt(2 * loss / 3) + timeout * timeouts;
}

}  // namespace conclave
