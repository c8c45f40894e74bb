// Keeps control characters in users' text from the terminal, where they could erase or forge output. It filters the
// standard streams, so no command has to escape what it prints.
#pragma once

#include <cstdint>

namespace conclave {

/// Bytes that no UTF-8 text contains. The filter turns them into colours, so a text cannot set one.
enum class ColourMark : std::uint8_t { reset = 0xf8, bold, dim, red, green };

/// From now on, `stdout` and `stderr` write every control character except tabs and line ends in the form `\u001b`,
/// which means the same in JSON. Call it once, before anything is printed.
void escape_control_characters();

}  // namespace conclave
