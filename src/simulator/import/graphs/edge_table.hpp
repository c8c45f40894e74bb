// The first stage of the graph reader: every format becomes a table with a row for each edge.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/import/tables/table_rows.hpp"

namespace conclave {

/// The user's choice of columns, each by its title or its number from 1. Those that are absent are detected.
struct GraphColumns {
  std::optional<std::string> from;
  std::optional<std::string> to;
  std::optional<std::string> latency;
  std::optional<std::string> bandwidth;
  std::optional<std::string> loss;
};

struct EdgeTable : TableRows {
  std::array<std::size_t, 2> ends{0, 1};  ///< the columns of an edge's nodes
  bool ends_guessed = false;              ///< neither the titles nor the format say which columns those are
  std::vector<std::string> nodes;         ///< the nodes that the file declares, with or without edges
  TableRows node_attributes;  ///< a row for each declared node, which begins with its label; it may be empty
  FileReport report;
};

/// These readers throw TableError. Those that take a text require the result of decoded_text().
Sheet read_edge_sheet(std::string_view text, const GraphColumns& chosen);
EdgeTable read_edge_rows(Sheet sheet, const GraphColumns& chosen);
EdgeTable read_matrix_market(std::string_view text);
EdgeTable read_graphml(std::string_view text);
EdgeTable read_gml(std::string_view text);

bool is_gml(std::string_view text);

/// Whether one of the first rows has titles for a source and a destination.
bool has_edge_titles(const Sheet& sheet);

/// The digits of `3`, or of a whole number as pandas and NumPy write it: `3.0`, `3.000000e+00`. `3.000` is ambiguous.
std::optional<std::string> node_number(const std::string& cell);
/// Whether the cell has the form `peer[3]`.
bool is_agent_name(std::string_view cell);

}  // namespace conclave
