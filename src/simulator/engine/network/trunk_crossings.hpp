// What messages put on the links between access links, as one thread of an executor collects it for TrunkLoads.
#pragma once

#include <cstdint>
#include <vector>

#include "simulator/engine/departure.hpp"
#include "simulator/engine/network/load_slices.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {

/// Bytes that cross a trunk evenly between two times.
struct TrunkCrossing {
  std::uint32_t trunk;
  std::uint64_t bytes;
  Time begins;
  Time ends;
};

class TrunkCrossings {
 public:
  void add(const Simulation& simulation, const TrunkCrossing& crossing);
  /// Adds a message whose copies leave the sender's access link from `begins` to `ends`, and meet no shared queue.
  void add(const Simulation& simulation, const Agent& from, const Departure& departure, Time begins, Time ends);
  /// Returns the crossings since the last call.
  std::vector<TrunkCrossing> take();

 private:
  /// The number of a broadcast's receivers in each zone, which is counted once for each range.
  struct Audience {
    AgentRange to;
    std::vector<std::uint32_t> by_zone;
  };

  const Audience& audience(const Topology& topology, const AgentRange& to);
  void add_to_zone(const Simulation& simulation, const Agent& from, std::uint32_t zone, std::uint64_t bytes,
                   TimeWindow leaving);
  void close_slice();

  std::vector<TrunkCrossing> crossings_;
  // Most messages lie within the current slice, and are only summed.
  Time slice_begins_{};
  std::vector<std::uint64_t> in_slice_;  ///< the bytes on each trunk in the current slice
  std::vector<std::uint32_t> touched_;   ///< the trunks that have bytes in the current slice
  std::vector<Audience> audiences_;
};

}  // namespace conclave
