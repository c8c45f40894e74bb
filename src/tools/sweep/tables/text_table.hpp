// Tables of texts, which the console aligns and which `sweep export` writes for a paper.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace conclave {

/// The first cell names the row, and can be indented by spaces. A row with only that cell spans all columns.
using TextRow = std::vector<std::string>;
using TextRows = std::vector<TextRow>;

struct TextTable {
  std::string heading;
  TextRows rows;
  std::size_t header_rows = 1;  ///< This many of the first rows name the columns.
};

struct CaptionedTables {
  std::vector<TextTable> tables{};
  std::vector<std::string> caption{};  ///< These lines say what the cells and their marks mean, and what is left out.
};

std::size_t characters_in(const std::string& text);

/// Divides the columns among parts of at most `width` characters, each of which has a copy of the first column. No
/// column counts as wider than `column_width_max`, plus the `gap` after it.
std::vector<TextRows> split_columns(const TextRows& rows, std::size_t width, std::size_t column_width_max,
                                    std::size_t gap);

/// Returns the rows for the console. Columns that do not fit continue below.
std::string aligned_rows(const TextRows& rows);
std::string console_text(const CaptionedTables& tables);

}  // namespace conclave
