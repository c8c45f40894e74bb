#include "simulator/run/waits/wait_sums.hpp"

#include <algorithm>
#include <numeric>

#include "core/assert.hpp"

namespace conclave {

void WaitSums::add_path(std::span<const PathSegment> segments) {
  walked_++;
  for (const PathSegment& segment : segments) {
    parts_[static_cast<std::size_t>(segment.part)] += segment.length().count();
    if (is_told_by_stage(segment.part)) {
      items_[{segment.part, segment.timer, segment.beside, segment.waits_for}] += segment.length().count();
    } else if (segment.timer != kNoTimer || segment.beside) {
      items_[{segment.part, segment.timer, segment.beside}] += segment.length().count();
    }
  }
}

WaitBreakdown WaitSums::breakdown() const {
  WaitBreakdown result{.units = units_, .walked = walked_};
  if (units_ == 0) return result;
  result.latency = Duration(static_cast<std::int64_t>(latency_ / units_));

  // A sample gives the shares of the parts, which are scaled to the latency of all units.
  const Sum walked_latency = std::accumulate(parts_.begin(), parts_.end(), Sum{0});
  CONCLAVE_ASSERT(walked_ < units_ || walked_latency == latency_);
  if (walked_latency == 0) return result;
  const bool is_sample = walked_ < units_;
  const Sum factor = is_sample ? result.latency.count() : 1, divisor = is_sample ? walked_latency : units_;
  const auto mean = [&](Sum sum) { return Duration(static_cast<std::int64_t>(sum * factor / divisor)); };
  std::ranges::transform(parts_, result.parts.begin(), mean);
  for (const auto& [item, sum] : items_) result.items[item] = mean(sum);

  // Some of the parts that were rounded down get a nanosecond, so that all add up to the latency.
  Duration missing = result.latency - std::accumulate(result.parts.begin(), result.parts.end(), Duration::zero());
  for (std::size_t i = 0; i < parts_.size() && missing > Duration::zero(); i++) {
    if (parts_[i] * factor % divisor == 0) continue;
    result.parts[i]++;
    missing--;
  }
  return result;
}

}  // namespace conclave
