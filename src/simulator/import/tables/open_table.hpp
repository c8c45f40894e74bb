// Tables whose columns the user names, such as the facts of proposals (core/options/other_columns.hpp).
#pragma once

#include "simulator/import/tables/table_options.hpp"

namespace conclave {

/// Like read_record_table(), for records that consist of a text, which is their first key, and of a key for all other
/// columns. `Missing share (%)` becomes the name `missing_share`, whose numbers are percentages. The choice can give a
/// column any other name. A number becomes an unquoted value, and any other cell a quoted one.
Value read_open_table(std::string_view text, const ParamTable& keys, const TableMessages& messages,
                      const RecordChoice& choice);

}  // namespace conclave
