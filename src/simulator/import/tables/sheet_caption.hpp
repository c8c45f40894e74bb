// Finds units of time in the prose around a table: `Round trips in µs`, `# unit: s`.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/import/file_report.hpp"
#include "simulator/import/tables/column.hpp"
#include "simulator/import/tables/sheet.hpp"
#include "simulator/import/tables/sheet_units.hpp"

namespace conclave {

struct CaptionUnit {
  std::string written;
  std::string unit;     ///< the standard spelling
  bool stated = false;  ///< the text gives it as the unit of the table; otherwise the word merely occurs
};

/// Whether the text has a word such as `RTT` or `latency`.
bool is_about_time(std::string_view text);

/// The cells of a row as one text.
std::string caption_text(const SheetRow& row);

/// Returns the units of time in a text. It omits those of quantities (`every 10 s`), and `us` and `min` where they are
/// probably not units.
std::vector<CaptionUnit> caption_units(std::string_view text);

/// The unit of time in brackets in a title, or the empty string. `US` is the country unless the title mentions a time.
std::string bracketed_time_unit(const std::string& title);

/// Returns the time span that the title states, or else the first caption that states one.
TimeSpan time_span_of(std::string_view title, std::span<const SheetRow> captions);

struct CaptionVerdict {
  std::string unit;       ///< empty unless the captions state exactly one
  std::string doubt;      ///< a warning for a reader that assumes milliseconds, if they mention another unit
  std::string unclear{};  ///< a text that may be the unit, but is unknown or has another meaning too
  Location unclear_at{};
};

/// For a time, a unit in brackets above `first_data_line` counts first, and then the prose of all captions. For another
/// kind, only `in MB` and `unit: MB` count.
CaptionVerdict unit_of_captions(std::span<const SheetRow> captions, std::size_t first_data_line, QuantityKind kind);

}  // namespace conclave
