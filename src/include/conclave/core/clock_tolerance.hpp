// What a protocol may assume about the clocks of other agents: the bounds that the groups declare under `clock`. Like
// the maximum offset that a database is configured with, they do not include clock faults.
#pragma once

#include <cstdint>

#include "core/estimate.hpp"

namespace conclave {

struct ClockBounds {
  Duration offset{};
  std::uint64_t drift_ppm = 0;  ///< the drift is less than 10^6 ppm
};

class ClockTolerance {
 public:
  /// Borrows the estimate.
  explicit ClockTolerance(const NetworkEstimate& estimate);

  /// If true, no group declares a `clock`, so only a fault can make a clock differ from true time.
  bool perfect() const { return clocks_ == nullptr; }
  ClockBounds of(AgentId id) const { return clocks_ ? clocks_->clock_bounds(id) : ClockBounds{}; }

  /// The most that the wall clock of `other` can read when that of `agent` reads `reading`. At most kFarFuture, unless
  /// the clocks are perfect.
  Time latest_wall(AgentId agent, Time reading, AgentId other) const;
  /// The least that the monotonic clock of `other` can read when that of `agent` reads `reading`.
  Time earliest_monotonic(AgentId agent, Time reading, AgentId other) const;

 private:
  const NetworkEstimate* clocks_;
};

}  // namespace conclave
