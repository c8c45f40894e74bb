// What messages put on the links between access links, as one thread of an executor collects it for TrunkLoads.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/departure.hpp"
#include "engine/network/load_slices.hpp"
#include "engine/simulation.hpp"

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
  /// A message whose copies leave the sender's access link in this time.
  void add(Simulation& simulation, const Agent& from, const Departure& departure, Time begins, Time ends);
  /// Takes back the part of a copy that would have left after its sender crashed.
  void take_back(const Simulation& simulation, const Agent& from, AgentId to, std::uint64_t bytes, TimeWindow leaving,
                 Time crash);
  /// All since the last call.
  std::vector<TrunkCrossing> take();

 private:
  /// Receivers of a broadcast by zone: counted once.
  struct Audience {
    AgentRange to;
    std::vector<std::uint32_t> by_zone;
  };

  const Audience& audience(const Simulation& simulation, const AgentRange& to);
  void add(std::span<const std::uint32_t> trunks, std::uint64_t bytes, Time begins, Time ends, Time stop_at);
  void close_slice();

  std::vector<TrunkCrossing> crossings_;
  // Most messages lie within the current slice, and are only summed.
  Time slice_begins_{};
  std::vector<std::uint64_t> in_slice_;  ///< the bytes on each trunk in the current slice
  std::vector<std::uint32_t> touched_;   ///< the trunks that have bytes in the current slice
  std::vector<Audience> audiences_;
  std::vector<std::uint32_t> zones_;  ///< scratch space for the zones of a list of receivers
};

}  // namespace conclave
