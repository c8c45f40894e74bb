// The division of a sweep's runs among the jobs of a cluster.
#pragma once

#include <cstdint>
#include <string>

#include "tools/sweep/design/design.hpp"

namespace conclave {

/// One of `count` equal parts of a sweep. It takes every count-th run, which spreads the expensive corners of a design.
/// A stop rule needs all earlier results of a point, so a sweep with a stop rule is divided by points.
struct Shard {
  std::uint32_t index = 1;  ///< counts from 1
  std::uint32_t count = 1;

  /// The repetitions `first`, `first + step`, ... of one point. `first` is less than `step`.
  struct Share {
    std::uint32_t first = 0;
    std::uint32_t step = 1;
    std::uint32_t count = 0;

    bool has(std::uint32_t repetition) const { return repetition % step == first && repetition / step < count; }
  };
  Share share(const Sweep& sweep, std::size_t point) const;

  /// For example `2-of-4`.
  std::string text() const;
};

/// The index of the shard that does a run.
std::uint32_t shard_of(const Sweep& sweep, std::uint32_t shards, std::size_t point, std::uint32_t repetition);

}  // namespace conclave
