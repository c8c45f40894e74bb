#include "core/groups/agent_track.hpp"

#include <algorithm>

namespace conclave {

TrackLeg AgentTrack::leg(Time time) const {
  const auto next = std::ranges::upper_bound(points, time, {}, &Waypoint::time);
  return {next[-1], next == points.end() ? Waypoint{kNever, points.back().place} : *next};
}

void AgentTrack::append(Point2 to, double speed) {
  const Waypoint last = points.back();
  if (to != last.place && last.time < kFarFuture)
    points.push_back({last.time + travel_time(last.place, to, speed), to});
}

std::vector<Waypoint> AgentTrack::stop(Time time) {
  const Point2 here = at(time);
  const auto next = std::ranges::upper_bound(points, time, {}, &Waypoint::time);
  std::vector<Waypoint> ahead(next, points.end());
  points.erase(next, points.end());
  if (points.back().time < time) points.push_back({time, here});
  return ahead;
}

double AgentTrack::length(Time until) const {
  double sum = 0;
  for (std::size_t i = 1; i < points.size() && points[i - 1].time <= until; i++)
    sum += points[i - 1].place.distance(points[i].time <= until ? points[i].place : at(until));
  return sum;
}

// While both move straight their distance is convex, so it is greatest at a waypoint or at an end of the window.
bool AgentTrack::strays_from(const AgentTrack& other, double range, TimeWindow during) const {
  for (Time time = during.from; time < during.until;) {
    const TrackLeg own = leg(time), theirs = other.leg(time);
    if (own.at(time).squared_distance(theirs.at(time)) > range * range) return true;
    time = std::max(time + Duration(1), std::min({own.to.time, theirs.to.time, during.until - Duration(1)}));
  }
  return false;
}

}  // namespace conclave
