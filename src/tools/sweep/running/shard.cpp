#include "tools/sweep/running/shard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

namespace conclave {

namespace {

/// The number of points after which the fastest parameter of a grid has its first value again. Returns 1 if there is no
/// such parameter, or if it has too many values to make whole shards expensive.
std::size_t period_of_points(const std::vector<Point>& points) {
  constexpr std::size_t kPeriodMax = 64;
  if (points.size() < 2) return 1;

  const std::vector<Point::Parameter>& first = points.front().parameters;
  const auto fastest = std::ranges::mismatch(first, points[1].parameters).in1;
  if (fastest == first.end()) return 1;

  for (std::size_t point = 2; point < std::min(points.size(), kPeriodMax + 1); point++)
    if (std::ranges::count(points[point].parameters, *fastest) > 0) return point;
  return 1;
}

/// The position at which a point's runs are dealt to the shards. The deal repeats itself after a round of points. If
/// the fastest parameter keeps step with it, some shards would get all its expensive values, so later rounds rotate.
std::size_t dealt_position(const Sweep& sweep, std::size_t round, std::size_t point) {
  const std::size_t period = period_of_points(sweep.points), start = point - point % round;
  if (std::gcd(round, period) == 1 || start + round > sweep.points.size()) return point;
  return start + (point + point / std::lcm(round, period)) % round;
}

}  // namespace

std::uint32_t shard_of(const Sweep& sweep, std::uint32_t shards, std::size_t point, std::uint32_t repetition) {
  const std::size_t dealt = sweep.until ? 1 : sweep.repetitions;
  const std::size_t position = dealt_position(sweep, shards / std::gcd<std::size_t>(shards, dealt), point);
  return static_cast<std::uint32_t>((position * dealt + (sweep.until ? 0 : repetition)) % shards) + 1;
}

Shard::Share Shard::share(const Sweep& sweep, std::size_t point) const {
  const std::uint32_t of_first_run = shard_of(sweep, count, point, 0);
  if (sweep.until) return {.count = of_first_run == index ? sweep.repetitions_max() : 0};
  const std::uint32_t first = (index + count - of_first_run) % count;
  return {first, count, (sweep.repetitions + count - 1 - first) / count};
}

std::string Shard::text() const {
  return fmt::format("{}-of-{}", index, count);
}

}  // namespace conclave
