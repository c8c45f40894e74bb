// The places of a graph's nodes on the Earth, and the distances between them.
#pragma once

#include <map>
#include <span>
#include <string>

#include "simulator/import/tables/table.hpp"

namespace conclave {

/// A place on the Earth, in degrees.
struct NodePosition {
  double latitude = 0, longitude = 0;
};

/// Declares the columns of the latitude and the longitude.
std::span<const Column> position_columns();

/// Returns the position of each row that has both coordinates, by the row's first cell. `table` has the rows `nodes`
/// and position_columns(). Throws CellError.
std::map<std::string, NodePosition> read_positions(const TableRows& nodes, Table& table);

/// Returns the distance along a great circle of the mean radius. It uses only basic arithmetic, so it is the same on
/// every platform.
double distance_km(NodePosition from, NodePosition to);

}  // namespace conclave
