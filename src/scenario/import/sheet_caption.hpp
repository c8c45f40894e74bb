// Finds units of time in the prose around a table: `Round trips in µs`, `# unit: s`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "scenario/import/sheet.hpp"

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

/// Omits the units of quantities (`every 10 s`), and `us` and `min` where they are probably not units.
std::vector<CaptionUnit> caption_units(std::string_view text);

}  // namespace conclave
