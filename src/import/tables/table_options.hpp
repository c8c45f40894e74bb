// Converts a table to the value of an option: a list of maps (record_table.cpp) or rows of costs (cost_table.cpp).
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "core/options/row_filter.hpp"
#include "core/params.hpp"
#include "import/file_report.hpp"
#include "import/tables/row_labels.hpp"

namespace conclave {

struct RecordChoice {
  std::map<std::string, std::string> titles{};  ///< the title that the user has chosen for each key
  RowFilter where{};
};

/// Returns a map for each row. Titles name the keys in any letter case and may give a unit: `Within (s)`. Rows above
/// the header, comments, and columns whose titles are not keys are ignored. The list is empty after an error in the
/// layout. `labels` receives the ignored columns, unless it is null. Throws TableError.
Value read_record_table(std::string_view text, const ParamTable& keys, const TableMessages& messages,
                        const RecordChoice& choice = {}, RowLabels* labels = nullptr);

/// Returns a text for each row, such as `52 - 40.5`, where `-` is a missing or infinite cost. A list of the column
/// titles comes first if the table has any. `rows` is the expected number of rows, or 0. Also reads the assignment
/// problems of the OR-Library: the size, then all costs in lines of any length. Messages call the numbers
/// by the name of the `option`. `labels` receives the columns without values, unless it is null. Throws TableError.
Value read_cost_table(std::string_view text, std::size_t rows, const TableMessages& messages,
                      std::string_view option = "costs", RowLabels* labels = nullptr);

}  // namespace conclave
