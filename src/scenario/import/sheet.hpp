// Tables as people have them: saved by spreadsheets and programs of any system, with commas, semicolons, tabs or blanks
// between the cells.
#pragma once

#include <cstddef>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

struct SheetRow {
  std::size_t line = 0;  ///< of the file, from 1
  std::vector<std::string> cells;

  std::size_t filled() const;
};

struct Sheet {
  char separator = ',';
  std::vector<SheetRow> rows;  ///< those that are not empty
};

/// What is wrong with a table, and in which line of it.
struct TableError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// Cells without blanks around them. Throws TableError if it is no text in UTF-8.
Sheet read_sheet(std::string_view text);

/// Without blanks at its ends; hard blanks become blanks.
std::string trimmed(std::string_view cell);

/// True for what people write where there is nothing to say: nothing, `-`, `n/a`.
bool is_gap(const std::string& cell);

}  // namespace conclave
