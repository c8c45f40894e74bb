// What messages put on the links between access links, as one thread of an executor collects it for TrunkLoads.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <utility>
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
  bool is_taken_back = false;  ///< True if these bytes were added earlier, and a crash has kept them from crossing.
};

class TrunkCrossings {
 public:
  /// Adds a message whose copies leave the sender's access link from `begins` to `ends`.
  void add(Simulation& simulation, const Agent& from, const Departure& departure, Time begins, Time ends);
  /// Takes back the part of a copy that would have left after its sender crashed.
  void take_back(const Topology& topology, const Agent& from, AgentId to, std::uint64_t bytes, TimeWindow leaving,
                 Time crash);
  /// Returns the crossings since the last call.
  std::vector<TrunkCrossing> take();

 private:
  /// The number of a broadcast's receivers in each zone, which is counted once for each range.
  struct Audience {
    AgentRange to;
    std::vector<std::uint32_t> by_zone;
  };
  /// The copies of one message for one zone, or a part of their bytes.
  struct CopiesToZone {
    std::uint32_t zone;
    std::span<const std::uint32_t> trunks;
    std::uint32_t count;
    std::uint64_t bytes_each;
    TimeWindow leaving;     ///< When they pass the sender's access link.
    bool counts_for_flows;  ///< True if they are to be added to the simulation's MessageTraffic here.
  };

  const Audience& audience(const Topology& topology, const AgentRange& to);
  inline void add_to_zone(Simulation& simulation, const Agent& from, const CopiesToZone& copies);
  void add_at_changing_rates(Simulation& simulation, const Agent& from, const CopiesToZone& copies, Time through);
  inline void add_part(Simulation& simulation, const Agent& from, const CopiesToZone& part, TimeWindow crossing);
  void close_slice();

  std::vector<TrunkCrossing> crossings_;
  // Most messages lie within the current slice, and are only summed.
  Time slice_begins_{};
  std::vector<std::uint64_t> in_slice_;  ///< the bytes on each trunk in the current slice
  std::vector<std::uint32_t> touched_;   ///< the trunks that have bytes in the current slice
  /// When the previous message of a sender to a zone has crossed. It is kept only where rates can change.
  std::map<std::pair<AgentId, std::uint32_t>, Time> crossed_;
  std::vector<Audience> audiences_;
  std::vector<std::uint32_t> zones_;  ///< scratch space for the zones of a list of receivers
};

}  // namespace conclave
