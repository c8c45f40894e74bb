// Text in UTF-8: what people write, and what is written for them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace conclave {

/// Of ASCII, whatever the locale says.
constexpr bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}
constexpr bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

/// False for a byte that continues a character of UTF-8.
constexpr bool starts_character(char byte) {
  return (static_cast<unsigned char>(byte) & 0xc0) != 0x80;
}

/// All of it, or as many whole characters as fit into `bytes_max`, and `…`.
std::string cut_off(std::string_view text, std::size_t bytes_max);

/// Length of the character at the front of `text`, or 0 if there is no well-formed one (RFC 3629). Requires a byte.
std::size_t character_length(std::string_view text);

/// Position of the first byte that is not part of UTF-8 text, or that is a control character other than tab and line
/// end; npos if there is none.
std::size_t find_bad_byte(std::string_view text);

}  // namespace conclave
