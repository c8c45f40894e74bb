// Tables of round-trip times between regions: a row and a column for each region, or a row for each pair.
//
// `names` selects regions and their order. Without it, a row without a column gives a warning, or an error if its name
// is close to that of a column without a row. `inf` is a missing time, and so is 0 if the other direction has one, or
// if it is the time of a region to itself.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"
#include "simulator/import/graphs/edge_table.hpp"

namespace conclave {

struct RoundTripTable {
  std::vector<std::string> names;
  std::vector<std::vector<Duration>> round_trips;  ///< the symmetric times, indexed as [from][to]
  FileReport report;
};

struct RoundTripChoice {
  GraphColumns columns{};  ///< like `where`, they apply only to the layout with a row for each pair
  RowFilter where{};
  std::vector<std::string> names{};  ///< the regions to keep, in their new order; empty for all
};

/// The round-trip time within a region if the table omits it, unless another region is nearer.
inline constexpr Duration kRoundTripWithin = std::chrono::milliseconds(1);

/// Numbers are milliseconds unless a cell or a title gives a unit. One direction of each pair is enough; two are
/// averaged. Throws TableError.
RoundTripTable read_round_trips(std::string_view text, const RoundTripChoice& choice = {});

/// Reads the layout with columns for source, destination and time. Several rows of one direction are averaged, and a
/// pair without a row takes the shortest path through other regions. Throws TableError.
RoundTripTable read_round_trip_rows(Sheet sheet, const RoundTripChoice& choice);

/// The times as they were measured, indexed as [from][to]. A row may be short.
using MeasuredRoundTrips = std::vector<std::vector<std::optional<Duration>>>;
/// Doubles the times if their title or a caption calls them one-way. Requires that the report has their columns.
void convert_to_round_trips(MeasuredRoundTrips& times, const std::string& title, std::span<const SheetRow> captions,
                            FileReport& report);
/// Keeps only these regions, unless there are none. Throws TableError.
void select_regions(const std::vector<std::string>& names, MeasuredRoundTrips& times, RoundTripTable& table);
/// Fills in the symmetric times of a table that has its names. Throws TableError if a pair has none.
void complete_round_trips(const MeasuredRoundTrips& measured, RoundTripTable& table);

}  // namespace conclave
