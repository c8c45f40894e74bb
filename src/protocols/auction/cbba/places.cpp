#include "protocols/auction/cbba/places.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "protocols/auction/cbba/options.hpp"

namespace conclave {

namespace {

/// Returns the largest coordinates of the group's given places and of its tasks, without their signs.
Point2 extent_of_places(const CbbaOptions& options, const GroupPlaces& places) {
  Point2 extent;
  const auto cover = [&extent](Point2 point) {
    extent = {std::max(extent.x, std::abs(point.x)), std::max(extent.y, std::abs(point.y))};
  };

  for (const AgentTrack& track : places.given)
    for (const Waypoint& point : track.points) cover(point.place);
  for (const BundleTask& task : options.tasks.list)
    if (const std::optional<Place> place = place_at(task.x, task.y)) cover(to_point(*place));
  return extent;
}

}  // namespace

void add_cbba_places(const Value& resolved, const Value& written, std::optional<GroupPlaces>& places,
                     Diagnostics& diagnostics) {
  CbbaOptions options;
  Diagnostics reported_before;
  CbbaOptions::params().read(resolved, &options, reported_before);
  if (options.travel == Travel::none) return;

  // The defaults suit the unit square, and a group's own places may have any scale.
  if (places && !places->area) {
    const Point2 extent = extent_of_places(options, *places);
    if (std::max(extent.x, extent.y) > 1) places->area = extent;
  }
  GroupPlaces& own = places ? *places : places.emplace();
  if (own.motion == GroupPlaces::Motion::random_waypoints || own.motion == GroupPlaces::Motion::recorded)
    diagnostics.error(written.at, "with `travel` the agents steer, but their `places` prescribe their tracks",
                      "remove `travel`, or the waypoints");
  own.motion = GroupPlaces::Motion::steered;

  if (own.speed == 0) {
    const double side = own.area ? std::max(own.area->x, own.area->y) : 1;
    const double crossing_ns = options.given_crossing ? static_cast<double>(options.given_crossing->count())
                                                      : static_cast<double>(options.crossing.count()) / side;
    own.speed = crossing_ns > 0 ? 1e9 / crossing_ns : std::numeric_limits<double>::infinity();
  } else if (options.given_crossing.value_or(options.crossing) != options.crossing) {
    diagnostics.error(written.at, "`crossing` beside `places.speed`", "expected one of them");
  }

  const bool placed = !own.given.empty();
  for (std::size_t rank = 0; rank < options.members.size(); rank++) {
    const std::optional<Place> home = place_at(options.members[rank].x, options.members[rank].y);
    if (!home) continue;
    if (placed) return diagnostics.error(written.at, "both `members` and `places` say where the agents start");
    own.given.resize(rank + 1);
    own.given[rank].points.push_back({kStartOfRun, to_point(*home)});
  }
}

}  // namespace conclave
