// Measures the load of messages on trunks, which are the links between access links.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "simulator/engine/network/trunk_crossings.hpp"
#include "simulator/trace/counters/usage.hpp"

namespace conclave {

/// The result does not depend on the order in which crossings are added.
class TrunkLoads {
 public:
  /// Borrows the simulation.
  explicit TrunkLoads(const Simulation& simulation) : simulation_(simulation) {}

  /// Bytes count at the rate that the trunk has when they cross, and not at all while it is off.
  void add(const TrunkCrossing& crossing);
  void add(TrunkCrossings& crossings) {
    for (const TrunkCrossing& each : crossings.take()) add(each);
  }

  /// The load of each trunk up to `until`.
  std::vector<TrunkUse> uses(Time until) const;

 private:
  struct Load {
    LoadSlices<std::int64_t> bytes;
    Time last{};  ///< The end of the latest crossing, rounded down to a multiple of kLoadSlice.
  };

  void add_evenly(const TrunkCrossing& crossing);
  void stretch_to(Duration slice);
  double bytes_before(const Load& load, Time until) const;
  /// The load in the trunk's busiest slice.
  double peak(std::size_t trunk) const;

  const Simulation& simulation_;
  std::vector<std::unique_ptr<Load>> loads_;  ///< the load of each trunk; null for one that has carried nothing
  Duration slice_ = kLoadSlice;
};

}  // namespace conclave
