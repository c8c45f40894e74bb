// Keeps control characters in users' text from the terminal, where they could erase or forge output, and fits lines
// to its width. It filters the standard streams, so no command has to escape or wrap what it prints.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdio>

namespace conclave {

/// Bytes that no UTF-8 text contains. The filter turns them into colours, so a text cannot set one.
enum class ColourMark : std::uint8_t { reset = 0xf8, bold, dim, red, green };

/// From now on, `stdout` and `stderr` write every control character except tabs and line ends in the form `\u001b`,
/// which means the same in JSON. On a terminal they also wrap long lines (cli/line_wrapping.hpp); pipes and files get
/// each line as it is. Call it once, before anything is printed.
void filter_standard_streams();

/// From now on, `stdout` has data such as JSON, whose lines must not be wrapped.
void keep_lines_of_standard_output();

/// The width of the stream's terminal. It is 0 if the stream is no terminal, or if that does not tell its size.
std::size_t terminal_columns(std::FILE* stream);

/// The width for text on `stdout` that is laid out in at most so many columns.
std::size_t console_columns(std::size_t most);

}  // namespace conclave
