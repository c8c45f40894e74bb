#include "simulator/scenario/groups/places.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/groups/geography.hpp"
#include "core/text/wording.hpp"
#include "simulator/scenario/draft.hpp"

namespace conclave {

namespace {

constexpr double kMagnitudeMin = 1e-6;
/// The most waypoints of one group. They are generated before the run, and take up to 48 bytes each.
constexpr double kRandomWaypointsMax = 2e7;

void check_random_waypoints(const GroupPlaces& places, std::uint32_t agents, Location at, Draft& draft) {
  if (!places.area || places.speed == 0)
    return draft.diagnostics.error(at, "random waypoints need an `area` and a `speed`");
  if (!draft.document.find("stop_at"))
    return draft.diagnostics.error(at, "missing key `stop_at`: random waypoints have no end",
                                   "write `stop_at: 60s` or another limit");

  const double mean_leg_s = std::max(places.area->x, places.area->y) / 3 / places.speed + seconds(places.pause);
  if (const double legs = agents * seconds(draft.section.stop_at) / mean_leg_s; legs > kRandomWaypointsMax)
    draft.diagnostics.error(
        at, fmt::format("the group would pass up to {:.0f} waypoints", legs),
        fmt::format("expected at most {:.0f}: lower `speed` or `stop_at`, or add a `pause`", kRandomWaypointsMax));
}

GroupPlaces read_group_places(std::size_t position, const Value& written, Draft& draft) {
  const PlacesSection& section = *draft.scenario.groups[position].places;
  const Group& group = draft.scenario.roster.groups()[position];
  const auto reject = [&](std::string_view key, std::string problem, std::string hint) {
    draft.diagnostics.error(place_of(written, key), std::move(problem), std::move(hint));
  };

  GroupPlaces places{.area = section.area,
                     .speed = section.speed.value_or(Magnitude()).value,
                     .pause = section.pause,
                     .range = section.range.value_or(Magnitude()).value};
  if (section.speed) places.motion = GroupPlaces::Motion::steered;

  if (section.range && !draft.section.network.range)
    reject("range", "a group's `range` needs `network.range`", "add `network: { range: { within: … } }`");
  if (const auto area = section.area; area && (std::min(area->x, area->y) < 0 || area->x + area->y < kMagnitudeMin)) {
    reject("area", "the area is empty", "expected a width and a height, such as `[1000, 500]`");
    return places;
  }
  for (const char* key : {"columns", "where", "time_unit"})
    if (written.find(key) && !section.file)
      reject(key, fmt::format("`{}` has no effect here", key), "it applies only to `file`");

  if (section.at) {
    if (section.file) reject("file", "`file` beside `at`", "expected one of them");
    if (section.at->size() != group.agents.count)
      reject("at", fmt::format("{} for {}", counted(section.at->size(), "place"), counted(group.agents.count, "agent")),
             "expected one for each agent");
    for (const Point2 place : *section.at) places.given.push_back({{Waypoint{kStartOfRun, place}}});
  } else if (section.file) {
    const TrackChoice choice{section.columns.value_or(TrackColumnsSection()), section.where, section.time_unit};
    const auto path = draft.data.read(
        *section.file, place_of(written, "file"), [&](std::string_view text, const TableMessages& messages) {
          places.given =
              reporting_position(messages, [&] { return read_track_table(text, group, messages.report, choice); });
        });
    draft.section.agents.written.items[position].find("places")->set("file", Value::scalar(path.string(), true));
  } else if (!section.area) {
    reject("area", "no places are given", "expected `area`, `at` or `file`");
  }

  if (std::ranges::any_of(places.given, [](const AgentTrack& track) { return track.points.size() > 1; })) {
    places.motion = GroupPlaces::Motion::recorded;
    if (section.speed || section.random_waypoints)
      reject("file", "the table's times determine how the agents move", "remove `speed` and `random_waypoints`");
  } else if (section.random_waypoints) {
    places.motion = GroupPlaces::Motion::random_waypoints;
    check_random_waypoints(places, group.agents.count, place_of(written, "random_waypoints"), draft);
  }
  return places;
}

/// Returns a signal's travel time over the longest reach, or across the rectangle that holds all places if that is
/// shorter.
Duration longest_propagation_in(const Geography& world) {
  Point2 low{kCoordinateMax, kCoordinateMax}, high{-kCoordinateMax, -kCoordinateMax};
  const auto cover = [&](Point2 point) {
    low = {std::min(low.x, point.x), std::min(low.y, point.y)};
    high = {std::max(high.x, point.x), std::max(high.y, point.y)};
  };

  double reach = 0;
  for (const std::optional<GroupPlaces>& places : world.groups) {
    if (!places) continue;
    reach = std::max(reach, places->range * world.reach_factor());
    if (places->area || places->speed > 0) {
      cover({});
      cover(places->area.value_or(Point2{kCoordinateMax, 0}));
    }
    for (const AgentTrack& track : places->given)
      for (const Waypoint& point : track.points) cover(point.place);
  }

  return std::min(travel_time({}, {std::min(reach, low.distance(high)), 0}, world.signal_speed), kLongestDuration);
}

}  // namespace

std::optional<Magnitude> ParamType<Magnitude>::read(const Value& value, Diagnostics& diagnostics) {
  if (const auto number = parse_coordinate(value.text); number && *number >= kMagnitudeMin) return Magnitude{*number};
  params_detail::wrong_type(value, "a number from 1e-6 to 1e12, without a unit", diagnostics);
  return std::nullopt;
}

Value ParamType<Magnitude>::write(Magnitude magnitude) {
  return Value::scalar(fmt::format("{}", magnitude.value));
}

std::optional<Point2> ParamType<Point2>::read(const Value& value, Diagnostics& diagnostics) {
  if (value.items.size() == 2)
    if (const auto x = parse_coordinate(value.items[0].text), y = parse_coordinate(value.items[1].text); x && y)
      return Point2{*x, *y};
  diagnostics.error(value.at, fmt::format("found `{}`", params_detail::inline_text(value)),
                    "expected two numbers of at most 1e12 without a unit, such as `[100, 50]`");
  return std::nullopt;
}

Value ParamType<Point2>::write(Point2 point) {
  return Value::list({ParamType<Magnitude>::write({point.x}), ParamType<Magnitude>::write({point.y})});
}

const ParamTable& TrackColumnsSection::params() {
  static const auto table =
      Params<TrackColumnsSection>()
          .add("agent", &TrackColumns::agent, "title of the agents' labels, or its number from 1; `none` ignores them")
          .add("time", &TrackColumns::time,
               "title of the times; a unit, a step or a rate may follow in brackets, as in `frame (25 fps)`")
          .add("x", &TrackColumns::x, "title of the first coordinate")
          .add("y", &TrackColumns::y, "title of the second coordinate");
  return table;
}

const ParamTable& PlacesSection::params() {
  static const auto table =
      Params<PlacesSection>()
          .add("area", &PlacesSection::area, "width and height of the rectangle at (0, 0) in which random places lie")
          .add("at", &PlacesSection::at, "where each agent starts")
          .add("file", &PlacesSection::file,
               "table with the columns `x` and `y`; with `agent` and `time`, it holds tracks that the agents follow")
          .add("columns", &PlacesSection::columns, "the columns of `file` to read, if their titles are not recognised")
          .add("where", &PlacesSection::where, "only the rows with these values are read, as in `{ type: bus }`")
          .add("time_unit", &PlacesSection::time_unit,
               "duration of the number 1 in times without a unit; 1s by default", {.least = Duration(1)})
          .add("speed", &PlacesSection::speed, "distance per second, for random waypoints or a protocol that steers")
          .add("random_waypoints", &PlacesSection::random_waypoints,
               "each agent travels from one random place in `area` to the next")
          .add("pause", &PlacesSection::pause, "time that an agent rests at each waypoint")
          .only_if("random_waypoints is true")
          .add("range", &PlacesSection::range, "replaces `network.range.within` for what this group sends");
  return table;
}

const ParamTable& RadioRange::params() {
  static const auto table =
      Params<RadioRange>()
          .require("within", &RadioRange::within, "greatest distance at which a message is received")
          .add("fading", &RadioRange::fading,
               "path loss exponent: a copy arrives with probability exp(-(distance / within) ^ fading)",
               {.least = Factor::of(1)})
          .add("signal_speed", &RadioRange::signal_speed, "distance per second; adds a propagation delay");
  return table;
}

void read_places(Draft& draft) {
  if (!draft.roster_complete || !draft.diagnostics.empty()) return;
  const RadioRange radio = draft.section.network.range ? *draft.section.network.range : RadioRange();
  Geography world{.groups = {},
                  .range = radio.within.value,
                  .fading = radio.fading.value_or(Factor()).value(),
                  .signal_speed = radio.signal_speed.value_or(Magnitude()).value};

  bool any = false;
  for (std::size_t i = 0; i < draft.scenario.groups.size(); i++) {
    const GroupSection& group = draft.scenario.groups[i];
    const Value& entry = draft.document.find("agents")->items[i];
    std::optional<GroupPlaces>& places = world.groups.emplace_back();
    if (group.places) places = read_group_places(i, *entry.find("places"), draft);
    const auto own = protocols_with_places().find(group.protocol.name);
    if (const Value* options = entry.find(group.protocol.name); options && own != protocols_with_places().end())
      own->second(group.protocol.options, *options, places, draft.diagnostics);

    if (places && places->area && places->speed == 0 && !places->given.empty())
      draft.diagnostics.note(kNoEffect,
                             fmt::format("`places.area` of `{}` has no effect, because no place is random", group.name),
                             {{"option", "area"}});
    if (places && places->range == 0) places->range = world.range;
    any = any || places;
  }

  if (world.range > 0) {
    const Location at = place_of(*draft.document.find("network"), "range");
    if (!any)
      draft.diagnostics.error(at, "there is a range, but no agent has a position",
                              "give a group `places`, such as `places: { area: [1000, 1000] }`");
    if (draft.section.network.tcp())
      draft.diagnostics.error(at, "`range` beside `transport: tcp`",
                              "the TCP model has no radio links; the layer `at_least_once` retransmits messages");
  }

  if (world.signal_speed > 0) world.longest_propagation = longest_propagation_in(world);
  if (any) draft.scenario.roster.set_geography(std::make_shared<const Geography>(std::move(world)));
}

}  // namespace conclave
