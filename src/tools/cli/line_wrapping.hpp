// Fits text to the width of a terminal. Colour marks (cli/terminal.hpp) take no column.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace conclave {

/// Breaks the longer lines between words, and continues them below their text. What users copy stays usable: a word is
/// never broken, a command continues after a backslash, and a comment of YAML after `#`. A line that an error quotes is
/// cut to the part around its mark instead. With 0 columns, the text stays as it is.
std::string wrapped_to_columns(std::string_view lines, std::size_t columns);

/// Replaces the end of a longer line by `…`. With 0 columns, the line stays as it is. Requires that it has no colour.
std::string cut_to_columns(std::string_view line, std::size_t columns);

}  // namespace conclave
