// The `disk` of a group: how long its syncs take.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "core/options/delay_distribution.hpp"
#include "core/params.hpp"

namespace conclave {

struct DiskSection {
  Duration sync = std::chrono::milliseconds(1);
  std::optional<DelayOptions> jitter;
  std::optional<Bandwidth> bandwidth;
  static const ParamTable& params();

  /// Reads a map and reports everything that is wrong with it.
  static DiskSection read(const Value& written, Diagnostics& diagnostics);

  /// The time of one sync of so many bytes.
  Duration sync_time(std::uint64_t bytes, const Stream& draws) const;
  /// The 99th percentile of sync_time(). It does not depend on the seed of a run.
  Duration slow_sync_time(std::uint64_t bytes) const;
};

}  // namespace conclave
