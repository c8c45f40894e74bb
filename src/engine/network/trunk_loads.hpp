// How much of the links between access links messages would have taken. Messages do not queue there, so a trunk can be
// asked for more than it has: whoever reads the results must know.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "engine/departure.hpp"
#include "engine/simulation.hpp"
#include "trace/usage.hpp"

namespace conclave {

class TrunkLoads {
 public:
  /// A message whose copies leave the sender's access link in this time.
  void add(Simulation& simulation, const Agent& from, const Departure& departure, Time begins, Time ends);
  /// Bytes that cross one trunk in this time.
  void add_crossing(const Simulation& simulation, std::uint32_t trunk, std::uint64_t bytes, Time begins, Time ends);
  void add(const TrunkLoads& other);
  /// What each trunk was asked for, up to the end of the run.
  std::vector<TrunkUse> uses(const std::vector<Trunk>& trunks, Time until) const;
  /// Names each trunk that would have had to carry more than it can, and what to write to have it modelled.
  void report(const std::vector<Trunk>& trunks, std::vector<std::string>& warnings) const;

 private:
  // Slices of time, twice as long whenever the run outgrows them: their number stays.
  static constexpr std::size_t kSlices = 64;
  static constexpr Duration kShortestSlice = std::chrono::milliseconds(10);
  using Slices = std::array<std::uint64_t, kSlices>;  ///< bytes
  /// Receivers of a broadcast by zone: counted once.
  struct Audience {
    AgentRange to;
    std::vector<std::uint32_t> by_zone;
  };

  const Audience& audience(const Simulation& simulation, const AgentRange& to);
  /// When copies cross a link, of which what comes after the end of the run does not count.
  struct Span {
    Time begins;
    Time ends;
    Time until;
  };
  void add(std::span<const std::uint32_t> trunks, std::uint64_t bytes, const Span& span);
  void stretch_to(Duration slice);
  /// The load of its busiest slice.
  double peak(std::size_t trunk, double bytes_per_second) const;

  std::vector<Slices> loads_;  ///< by trunk
  Duration slice_ = kShortestSlice;
  std::vector<Audience> audiences_;
};

}  // namespace conclave
