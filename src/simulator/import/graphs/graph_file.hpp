// Reads a graph from an edge list, Matrix Market, GraphML or GML, which may be compressed with gzip. The content tells
// the format.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/overlay.hpp"
#include "simulator/import/graphs/edge_table.hpp"

namespace conclave {

struct GraphNode {
  std::string label;       ///< a number is in plain digits
  std::size_t line = 0;    ///< the line of its first edge; 0 if it has none
  std::size_t column = 0;  ///< the column of that mention, from 1
};

struct GraphFile {
  std::vector<GraphNode> nodes;    ///< in the natural order of their labels
  std::vector<OverlayEdge> edges;  ///< one edge for each of `table.rows`, including loops, between positions in `nodes`
  EdgeTable table;
};

/// Returns a graph with at least one edge. Throws TableError.
GraphFile read_graph(std::string_view text, const GraphColumns& columns = {}, const RowFilter& where = {});

/// The graph of a table that has been read. Throws TableError.
GraphFile graph_of_edges(EdgeTable table, const RowFilter& where);

}  // namespace conclave
