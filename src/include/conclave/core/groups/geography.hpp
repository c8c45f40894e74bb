// What a scenario says about places and range. It does not depend on the seed, and all agents share it.
//
// The range belongs to the network, which applies it once for each transmission, before the copies are made. As an
// entry of `faults`, it would need an exemption wherever faults are healed, removed, shrunk or replaced. It would also
// judge, send and drop a copy for every agent, although among 1,000 agents only 15 may be in range.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "core/diagnostics.hpp"
#include "core/groups/agent_track.hpp"
#include "core/value.hpp"

namespace conclave {

struct GroupPlaces {
  enum class Motion : std::uint8_t { fixed, steered, random_waypoints, recorded };
  Motion motion = Motion::fixed;
  std::optional<Point2> area{};  ///< the width and height of the area, which begins at (0, 0)
  /// The given track of each rank. An agent without a waypoint here starts at a random place.
  std::vector<AgentTrack> given{};
  double speed = 0;
  Duration pause{};
  double range = 0;  ///< the range of the group's transmissions; 0 without `network.range`

  /// Returns a point in the area, or in the unit square if there is no area.
  Point2 random_point(const Stream& draws) const;
};

struct Geography {
  std::vector<std::optional<GroupPlaces>> groups;  ///< there is one entry for each group of the roster, in its order
  double range = 0;  ///< `range`, `fading` and `signal_speed` are 0 if the scenario does not set them
  double fading = 0;
  double signal_speed = 0;
  Duration longest_propagation{};  ///< an estimate of a signal's longest travel time, for derived timers

  /// The multiple of the range beyond which no copy arrives. With fading, its probability is below 2^-32 there.
  double reach_factor() const;
};

/// Returns the places of the agent's group, or null if the agent has no position.
const GroupPlaces* places_of(const Roster& roster, AgentId id);
inline bool has_radio_range(const Roster& roster) {
  return roster.geography() && roster.geography()->range > 0;
}

/// The agent's track up to at least `until`, if it neither steers nor crashes.
AgentTrack planned_track(const Roster& roster, AgentId id, std::uint64_t seed, Time until = kStartOfRun);

/// Completes or creates a group's places from its protocol's resolved and written options.
using OwnPlaces = void (*)(const Value& options, const Value& written, std::optional<GroupPlaces>&, Diagnostics&);
/// A protocol whose options describe travel registers itself here, by its name.
std::map<std::string_view, OwnPlaces>& protocols_with_places();

}  // namespace conclave
