#include "protocols/auction/cbba/places.hpp"

#include <algorithm>
#include <limits>

#include "protocols/auction/cbba/options.hpp"

namespace conclave {

namespace {

/// CBBA's defaults suit the unit square, and a group's own places may have any scale.
void note_unit_square(const CbbaOptions& options, const GroupPlaces& places, Diagnostics& diagnostics) {
  const auto has_place = [](const BundleTask& task) { return task.x || task.y; };
  if (!places.area && (options.tasks.list.empty() || !std::ranges::all_of(options.tasks.list, has_place)))
    diagnostics.note("default_scale", "without `places.area`, CBBA's random tasks lie in the unit square",
                     {{"option", "area"}});
  if (places.speed == 0 && options.crossing == CbbaOptions().crossing)
    diagnostics.note("default_scale",
                     "without `places.speed`, CBBA's robots need " + text(options.crossing) + " for a distance of 1",
                     {{"option", "speed"}});
}

}  // namespace

void add_cbba_places(const Value& resolved, const Value& written, std::optional<GroupPlaces>& places,
                     Diagnostics& diagnostics) {
  CbbaOptions options;
  Diagnostics reported_before;
  CbbaOptions::params().read(resolved, &options, reported_before);
  if (options.travel == Travel::none) return;

  if (places) note_unit_square(options, *places, diagnostics);
  GroupPlaces& own = places ? *places : places.emplace();
  if (own.motion == GroupPlaces::Motion::random_waypoints || own.motion == GroupPlaces::Motion::recorded)
    diagnostics.error(written.at, "with `travel` the agents steer, but their `places` prescribe their tracks",
                      "remove `travel`, or the waypoints");
  own.motion = GroupPlaces::Motion::steered;

  if (own.speed == 0) {
    const auto crossing_ns = static_cast<double>(options.crossing.count());
    own.speed = crossing_ns > 0 ? 1e9 / crossing_ns : std::numeric_limits<double>::infinity();
  } else if (options.crossing != CbbaOptions().crossing) {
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
