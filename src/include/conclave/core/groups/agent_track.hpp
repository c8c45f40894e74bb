// Where an agent is at any time: straight legs between waypoints, with no time step.
//
// The engine keeps the tracks, and moves reach it as WorkControl records. Tracks made of events alone would change the
// fingerprints of CBBA with `travel`, and a sampled trace would lose them. So the trace does not show prescribed
// tracks.
#pragma once

#include <vector>

#include "core/movement.hpp"
#include "core/options/time_window.hpp"

namespace conclave {

struct Waypoint {
  Time time;
  Point2 place;
};

struct TrackLeg {
  Waypoint from, to;

  /// Returns the place at a time, which must be from the leg's beginning to before its end.
  Point2 at(Time time) const {
    const double part =
        static_cast<double>((time - from.time).count()) / static_cast<double>((to.time - from.time).count());
    return {from.place.x + part * (to.place.x - from.place.x), from.place.y + part * (to.place.y - from.place.y)};
  }
};

/// The path of one agent. Its functions require at least one waypoint.
struct AgentTrack {
  /// The waypoints ascend in time from 0, and the agent stays at the last. An agent without a position has none.
  std::vector<Waypoint> points;

  /// Returns the leg that contains this time. The last leg lasts until kNever.
  TrackLeg leg(Time time) const;
  Point2 at(Time time) const { return leg(time).at(time); }
  void append(Point2 to, double speed);
  /// Makes the track end at this time, and returns the waypoints that were ahead.
  std::vector<Waypoint> stop(Time time);
  double length(Time until) const;
  /// True if the two agents are further apart than `range` at some time in the window.
  bool strays_from(const AgentTrack& other, double range, TimeWindow during) const;
};

}  // namespace conclave
