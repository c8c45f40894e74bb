#include "core/groups/geography.hpp"

#include <numbers>

#include "core/distribution.hpp"

namespace conclave {

Point2 GroupPlaces::random_point(const Stream& draws) const {
  constexpr std::uint64_t kSteps = 1'000'000;
  const auto part = [&](std::uint64_t word) {
    return static_cast<double>(draw_below(draws.at(word), kSteps)) / kSteps;
  };
  const Point2 size = area.value_or(Point2{1, 1});
  return {part(0) * size.x, part(1) * size.y};
}

double Geography::reach_factor() const {
  return fading > 0 ? exponential_of(natural_log(32 * std::numbers::ln2) / fading) : 1;
}

const GroupPlaces* places_of(const Roster& roster, AgentId id) {
  if (!roster.geography()) return nullptr;
  const std::optional<GroupPlaces>& places = roster.geography()->groups[&roster.group_of(id) - roster.groups().data()];
  return places ? &*places : nullptr;
}

AgentTrack planned_track(const Roster& roster, AgentId id, std::uint64_t seed, Time until) {
  const GroupPlaces* places = places_of(roster, id);
  if (!places) return {};

  const std::uint32_t rank = roster.group_of(id).agents.rank(id);
  const Stream draws = Stream(seed, "places").child(0).child(roster.random_key(id));
  AgentTrack track = rank < places->given.size() ? places->given[rank] : AgentTrack();
  if (track.points.empty()) track.points.push_back({kStartOfRun, places->random_point(draws)});

  if (places->motion != GroupPlaces::Motion::random_waypoints) return track;
  for (std::uint64_t leg = 0; track.points.back().time < until; leg++) {
    track.append(places->random_point(draws.child(leg)), places->speed);
    track.stop(track.points.back().time + places->pause);
  }
  return track;
}

std::map<std::string_view, OwnPlaces>& protocols_with_places() {
  static std::map<std::string_view, OwnPlaces> all;
  return all;
}

}  // namespace conclave
