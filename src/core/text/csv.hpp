// Writes CSV that a spreadsheet can open safely: no cell is evaluated as a formula.
#pragma once

#include <string>
#include <vector>

namespace conclave {

/// One line with its line end, quoted by RFC 4180. A cell that begins with `=`, `+`, `-`, `@`, a tab or a line end,
/// even after spaces, gets an apostrophe in front unless it is a plain number. The report page has the same rule
/// (report/web/src/dom.js).
std::string csv_line(const std::vector<std::string>& cells);

}  // namespace conclave
