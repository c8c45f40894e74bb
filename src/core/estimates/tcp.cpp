#include "core/estimates/tcp.hpp"

#include <algorithm>

#include "core/estimate.hpp"

namespace conclave {

Duration slow_start_delay(std::uint64_t bytes, std::uint64_t window, Duration round_trip, Duration per_segment) {
  Duration idle{};  // the link waits for the first acknowledgement of each window but the last
  for (std::uint64_t left = segments_for(bytes); left > window; left -= window, window *= 2)
    idle = std::min(idle + std::max(round_trip - repeated(per_segment, window), Duration::zero()), kLongestDuration);
  return idle;
}

}  // namespace conclave
