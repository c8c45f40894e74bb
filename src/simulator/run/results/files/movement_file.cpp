#include "simulator/run/results/files/movement_file.hpp"

#include <nlohmann/json.hpp>

#include "core/groups/geography.hpp"
#include "core/text/json_sink.hpp"
#include "observers/ledgers/movement_log.hpp"
#include "simulator/trace/output.hpp"

namespace conclave {

void write_movement_file(const MovementLog& log, const Roster& roster, Time end, const std::filesystem::path& file) {
  using Tree = nlohmann::ordered_json;
  const auto content = [&](JsonSink& sink) {
    sink.begin_object();
    sink.member("end_ns", nanoseconds(end));

    sink.key("agents");
    sink.begin_array();
    for (const AgentId id : AgentRange{agent(0), roster.size()}) {
      const GroupPlaces* places = places_of(roster, id);
      if (!places) continue;
      AgentTrack track = log.tracks[index(id)];
      if (track.points.back().time > end) track.stop(end);
      Tree points;
      for (const Waypoint& point : track.points)
        points.push_back({nanoseconds(point.time), point.place.x, point.place.y});
      sink.value(
          {{"agent", roster.name(id)}, {"range", places->range > 0 ? Tree(places->range) : Tree()}, {"track", points}});
    }
    sink.end();

    sink.key("tasks");
    sink.begin_array();
    for (const auto& [task, open] : log.tasks)
      sink.value({{"name", std::get<0>(task)},
                  {"x", std::get<1>(task)},
                  {"y", std::get<2>(task)},
                  {"marked_ns", nanoseconds(open.from)},
                  {"done_ns", open.until == kNever ? Tree() : Tree(nanoseconds(open.until))}});
    sink.end();
    sink.end();
  };

  Output out(file);
  stream_json(content, [&](std::string_view piece) { out.write(piece); });
  out.write("\n");
  out.close();
}

}  // namespace conclave
