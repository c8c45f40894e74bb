// Measures the load that messages offer to trunks, which are the links between access links. Without TCP, messages do
// not queue there, so the load can exceed a trunk's capacity. The run then warns the user.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/advisory.hpp"
#include "simulator/engine/network/trunk_crossings.hpp"
#include "simulator/trace/counters/usage.hpp"

namespace conclave {

/// The result does not depend on the order in which crossings are added, or on when settle() is called.
class TrunkLoads {
 public:
  /// Borrows the simulation.
  explicit TrunkLoads(const Simulation& simulation) : simulation_(simulation) {}

  /// Bytes count at the rate that the trunk has when they cross, and not at all while it is off.
  void add(const TrunkCrossing& crossing);
  void add(TrunkCrossings& crossings) {
    for (const TrunkCrossing& each : crossings.take()) add(each);
  }
  /// Promises that no crossing added later begins before this time.
  void settle(Time before) { settled_ = before.time_since_epoch() / kLoadSlice; }

  /// The load offered to each trunk up to `until`.
  std::vector<TrunkUse> uses(Time until) const;
  /// The peak load of a link's messages and its flows together. The link need not be a trunk.
  double peak_with_flows(const std::string& link, LoadSlices<double> flows_busy_s) const;
  /// Warns of each overloaded trunk, and names the setting that would model its queue.
  void report(Advisories& advisories) const;

 private:
  /// The queue that a trunk would have had, in slices of kLoadSlice. It shows a short overload in a long run.
  struct FluidQueue {
    struct Change {
      std::int64_t bytes = 0;  ///< the bytes that are added in this slice alone
      std::int64_t rate = 0;   ///< the bytes that are added in each slice from this one on
    };
    std::map<std::int64_t, Change> changes;  ///< the change in each slice that is not settled yet
    std::int64_t next = 0;                   ///< the first slice that is not in `bytes`
    std::int64_t rate = 0;
    double bytes = 0;
    double most_bytes = 0;

    void advance(std::int64_t before, double capacity);
  };
  struct Load {
    LoadSlices<std::int64_t> bytes;
    Time last{};  ///< The end of the latest crossing, rounded down to a multiple of kLoadSlice.
    FluidQueue queue;
  };

  void add_evenly(const TrunkCrossing& crossing);
  void stretch_to(Duration slice);
  double bytes_before(const Load& load, Time until) const;
  /// The load in the trunk's busiest slice.
  double peak(std::size_t trunk) const;
  double capacity(std::size_t trunk) const;

  const Simulation& simulation_;
  std::vector<std::unique_ptr<Load>> loads_;  ///< the load of each trunk; null for one that has carried nothing
  Duration slice_ = kLoadSlice;
  std::int64_t settled_ = 0;
};

}  // namespace conclave
