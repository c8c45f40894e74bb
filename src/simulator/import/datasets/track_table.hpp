// Reads where a group's agents are: one row for each agent, or with times one row for each waypoint.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/groups/agent_track.hpp"
#include "core/options/row_filter.hpp"
#include "simulator/import/file_report.hpp"

namespace conclave {

/// The user's titles. Those that are absent are looked for.
struct TrackColumns {
  std::optional<std::string> agent, time, x, y;
};

struct TrackChoice {
  TrackColumns columns{};
  RowFilter where{};
  std::optional<Duration> time_unit{};
};

/// Returns the text as a number, or nothing unless it is one of at most kCoordinateMax in size.
std::optional<double> parse_coordinate(std::string_view text);

/// Returns a track for each agent. Labels become agents in natural order. Throws TableError.
std::vector<AgentTrack> read_track_table(std::string_view text, const Group& group, FileReport& report,
                                         const TrackChoice& choice = {});

}  // namespace conclave
