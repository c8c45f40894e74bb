// The columns of an edge table that hold times and bandwidths: finds them by their titles, and reads their cells.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "core/units.hpp"
#include "scenario/import/edge_table.hpp"
#include "scenario/import/sheet_numbers.hpp"

namespace conclave {

struct EdgeColumn {
  std::size_t index = 0;
  std::string title;        ///< or its number
  std::string unit;         ///< of cells that have none; empty if the title gives none
  bool round_trip = false;  ///< the title has a word such as `rtt`
};

/// The columns whose titles name a time: `latency_ms`, `RTT (us)`. Of several, only means and medians if there are any.
std::vector<EdgeColumn> time_columns(const EdgeTable& table);
std::vector<EdgeColumn> bandwidth_columns(const EdgeTable& table);
/// Throws TableError, which names `key`, if the table has no such column.
EdgeColumn chosen_column(const EdgeTable& table, const std::string& chosen, QuantityKind kind, std::string_view key);

/// Reads the cells of one column. The functions return nothing for a missing value, and throw TableError.
class EdgeCells {
 public:
  /// Borrows the warnings.
  EdgeCells(const EdgeTable& table, EdgeColumn column, std::vector<std::string>& warnings);

  const EdgeColumn& column() const { return column_; }
  /// Milliseconds unless the cell or the title has a unit.
  std::optional<Duration> time(const SheetRow& row);
  /// The cell or the title must have a unit.
  std::optional<Bandwidth> bandwidth(const SheetRow& row);
  /// Whether time() has assumed milliseconds.
  bool assumed_unit() const { return assumed_unit_; }

 private:
  template <class Quantity>
  std::optional<Quantity> read(const SheetRow& row, QuantityKind kind, const std::string& unit,
                               std::string_view expected);

  EdgeColumn column_;
  SheetNumbers numbers_;
  bool assumed_unit_ = false;
};

}  // namespace conclave
