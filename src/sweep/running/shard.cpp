#include "sweep/running/shard.hpp"

#include <fmt/format.h>

namespace conclave {

namespace {

bool is_divided_by_points(const Sweep& sweep, std::uint32_t shards) {
  return sweep.until || sweep.points.size() % shards == 0;
}

}  // namespace

std::uint32_t shard_of(const Sweep& sweep, std::uint32_t shards, std::size_t point, std::uint32_t repetition) {
  const std::size_t number = is_divided_by_points(sweep, shards) ? point : point * sweep.repetitions + repetition;
  return static_cast<std::uint32_t>(number % shards) + 1;
}

Shard::Share Shard::share(const Sweep& sweep, std::size_t point) const {
  const std::uint32_t of_first_run = shard_of(sweep, count, point, 0);
  if (is_divided_by_points(sweep, count)) return {.count = of_first_run == index ? sweep.repetitions_max() : 0};
  const std::uint32_t first = (index + count - of_first_run) % count;
  return {first, count, (sweep.repetitions + count - 1 - first) / count};
}

std::string Shard::text() const {
  return fmt::format("{}-of-{}", index, count);
}

}  // namespace conclave
