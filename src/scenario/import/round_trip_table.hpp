// Round-trip times between places as people have them: a table that a spreadsheet has saved, with the names of the
// places above its columns and before its rows.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"
#include "scenario/import/sheet.hpp"

namespace conclave {

struct RoundTripTable {
  std::vector<std::string> names;
  std::vector<std::vector<Duration>> round_trips;  ///< [from][to], symmetric
};

/// Between hosts of a place whose time to itself is not given, unless another place is nearer.
inline constexpr Duration kRoundTripWithin = std::chrono::milliseconds(1);

/// Reads commas, semicolons or tabs, points or decimal commas, times with a unit or in milliseconds. Rows above the
/// names are titles. Half of the table is enough; where both directions are given, their mean counts. Throws
/// TableError.
RoundTripTable read_round_trips(std::string_view text);

}  // namespace conclave
