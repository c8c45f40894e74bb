// What a table means as an option: a list of maps, with a column for each key, or a list of rows of numbers.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/params.hpp"

namespace conclave {

/// A map for each row. Titles name the keys, however they are capitalised, and may say a unit: `within (s)`. Rows above
/// the titles, columns whose titles are no keys, and rows that begin with `#` are left alone. Locations are those of
/// cells, their lines counted from `lines_before`. Throws TableError.
Value records_in(std::string_view text, const ParamTable& keys, std::uint32_t lines_before, Diagnostics& diagnostics);

/// A text for each row, `52 - 40.5`, where `-` stands for a gap; above them a list of the columns' names if there are
/// any. Also reads what the OR-Library has of assignment problems: their size, then all costs, row by row, in lines of
/// any length. Throws TableError.
Value matrix_in(std::string_view text, std::uint32_t lines_before, Diagnostics& diagnostics);

}  // namespace conclave
