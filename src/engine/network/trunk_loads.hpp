// How much of the links between access links messages would have taken. Without TCP, messages do not queue there, so a
// trunk can be asked for more than it has: whoever reads the results must know.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/advisory.hpp"
#include "engine/network/trunk_crossings.hpp"
#include "trace/usage.hpp"

namespace conclave {

/// The result does not depend on the order in which crossings are added, or on when settle() is called.
class TrunkLoads {
 public:
  /// Borrows the simulation.
  explicit TrunkLoads(const Simulation& simulation) : simulation_(simulation) {}

  void add(const TrunkCrossing& crossing);
  void add(TrunkCrossings& crossings) {
    for (const TrunkCrossing& each : crossings.take()) add(each);
  }
  /// No crossing that is added later begins before this time.
  void settle(Time before) { settled_ = before.time_since_epoch() / kLoadSlice; }

  /// What each trunk was asked for, up to the end of the run.
  std::vector<TrunkUse> uses(Time until) const;
  /// Names each trunk that would have had to carry more than it can, and what to write to have it modelled.
  void report(std::vector<Advisory>& warnings) const;

 private:
  // Slices of time, twice as long whenever the run outgrows them: their number stays.
  static constexpr std::size_t kSlices = 64;

  /// The queue that a trunk would have had, in slices of kLoadSlice. It shows a short overload in a long run.
  struct FluidQueue {
    struct Change {
      std::int64_t bytes = 0;  ///< in this slice alone
      std::int64_t rate = 0;   ///< added to the bytes of each slice from this one on
    };
    std::map<std::int64_t, Change> changes;  ///< by slice; those that are not settled
    std::int64_t next = 0;                   ///< the first slice that is not in `bytes`
    std::int64_t rate = 0;
    double bytes = 0;
    double most_bytes = 0;

    void advance(std::int64_t before, double capacity);
  };
  struct Load {
    std::array<std::uint64_t, kSlices> slices{};  ///< bytes
    FluidQueue queue;
  };

  void stretch_to(Duration slice);
  /// The load of its busiest slice.
  double peak(std::size_t trunk) const;
  double capacity(std::size_t trunk) const;

  const Simulation& simulation_;
  std::vector<std::unique_ptr<Load>> loads_;  ///< by trunk; null for one that has carried nothing
  Duration slice_ = kLoadSlice;
  std::int64_t settled_ = 0;
};

}  // namespace conclave
