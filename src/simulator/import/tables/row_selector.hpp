// Finds the rows that meet the option `where`. Many groups can select from one table, so its rows are indexed by their
// cells, and a selection need not read them again.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "simulator/import/tables/table_rows.hpp"

namespace conclave {

/// Declares a column for each condition.
void add_filter_columns(std::vector<Column>& columns, const RowFilter& where);

class RowSelector {
 public:
  /// Indexes the columns that `where` names, whatever its values. Borrows `rows`. Throws TableError.
  RowSelector(const TableRows& rows, const RowFilter& where, FileReport& report);

  /// Returns the ascending positions of the rows that meet all conditions, and drops the others from the report.
  /// Requires the titles that the constructor got. Throws TableError if a table with rows keeps none.
  std::vector<std::size_t> select(const RowFilter& where, FileReport& report) const;

 private:
  struct IndexedColumn {
    std::string title;
    Location at;
    std::vector<const std::string*> cells{};  ///< A cell is null if a record lacks the member.
    std::map<std::string, std::vector<std::size_t>> rows_by_label{};

    /// Returns the ascending positions of the rows that have one of the values.
    std::vector<std::size_t> rows_with(const std::vector<std::string>& values) const;
  };

  std::vector<IndexedColumn> columns_;  ///< There are none if the table has no rows.
};

/// Returns a copy of the table with only the rows at these positions.
TableRows with_rows_at(const TableRows& table, const std::vector<std::size_t>& positions);

}  // namespace conclave
