// Converts a table to the value of an option: a list of maps (record_table.cpp) or rows of costs (cost_table.cpp and
// pair_table.cpp).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/options/row_filter.hpp"
#include "core/params.hpp"
#include "simulator/import/file_report.hpp"
#include "simulator/import/tables/row_labels.hpp"

namespace conclave {

/// The key of `columns` that declares the labels of a table about agents.
inline constexpr std::string_view kAgentColumn = "agent";

struct RecordChoice {
  std::map<std::string, std::string> titles{};  ///< the title that the user has chosen for each key
  RowFilter where{};
  std::optional<std::string> agent{};  ///< the title that the user has chosen for the agents' labels
};

/// Returns a map for each row. Titles name the keys in any letter case and may give a unit: `Within (s)`. Rows above
/// the header, comments, and columns whose titles are not keys are ignored. The list is empty after an error in the
/// layout. `labels` receives the ignored columns, unless it is null. Throws TableError.
Value read_record_table(std::string_view text, const ParamTable& keys, const TableMessages& messages,
                        const RecordChoice& choice = {}, RowLabels* labels = nullptr);

/// Returns a text for each row, such as `52 - 40.5`, where `-` is a missing or infinite cost. A list of the column
/// titles comes first if the table has any. `rows` is the expected number of rows, or 0. Also reads the assignment
/// problems of the OR-Library: the size, then all costs in lines of any length. Messages call the numbers
/// by the name of the `option`. `labels` receives the columns that may identify the rows, unless it is null. `agent` is
/// the declared column of labels. Throws TableError.
Value read_cost_table(std::string_view text, std::size_t rows, const TableMessages& messages,
                      std::string_view option = "costs", RowLabels* labels = nullptr,
                      const std::optional<std::string>& agent = std::nullopt);

/// The titles of a table in which each row has one agent's value for one task.
struct PairColumns {
  std::string agent, task, value;
  RowFilter where{};
};

/// Returns such a table in the form of read_cost_table(). Agents and tasks have the order of their first rows, and a
/// pair without a row is `-`. The list is empty after an error in the layout. Throws TableError.
Value read_pair_table(std::string_view text, const PairColumns& titles, const TableMessages& messages,
                      std::string_view option, RowLabels& labels);

/// The key of `columns` for the values of the option `costs` or `qualities`.
inline std::string value_column_of(std::string_view option) {
  return option == "qualities" ? "quality" : "cost";
}

}  // namespace conclave
