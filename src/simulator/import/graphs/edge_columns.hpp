// The columns of an edge table: its two nodes, a time, a bandwidth and a loss rate.
#pragma once

#include <optional>
#include <vector>

#include "core/time.hpp"
#include "core/units.hpp"
#include "simulator/import/graphs/edge_table.hpp"
#include "simulator/import/tables/table.hpp"

namespace conclave {

/// Positions among the declared columns.
struct EdgeField {
  enum : std::uint8_t { from, to, latency, bandwidth, loss };
};

std::vector<Column> edge_columns(const EdgeTable& table, const GraphColumns& chosen);

/// Reads the values of edges. Its functions return nothing for a missing value, and throw TableError.
class EdgeValues {
 public:
  /// Borrows `edges`, which must have a row, and `report`.
  EdgeValues(const EdgeTable& edges, std::vector<Column> columns, FileReport& report);

  Table& table() { return table_; }
  /// Whether the title of the times has a word such as `rtt`.
  bool has_round_trips() const;
  /// Returns the time as the file gives it, which may be that of a round trip.
  std::optional<Duration> time(std::size_t row);
  std::optional<Bandwidth> bandwidth(std::size_t row);
  std::optional<Probability> loss(std::size_t row);

 private:
  template <class Quantity>
  std::optional<Quantity> read(std::size_t row, std::size_t field, std::string_view expected);

  const std::vector<Column> columns_;
  Table table_;
};

}  // namespace conclave
