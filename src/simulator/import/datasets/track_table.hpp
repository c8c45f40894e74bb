// Reads where a group's agents are: one row for each agent, or with times one row for each waypoint.
//
// track_columns() lists the titles. The rarer ones of the agent and the time count only if the table has more rows than
// the group has agents.
//
// Tracks with dates or Unix times count as arrivals do, and are cut off after 115 days, with a note. In a track, a row
// without a position is skipped with a note. Of two places of one agent at one time, the first counts, with a warning.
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
