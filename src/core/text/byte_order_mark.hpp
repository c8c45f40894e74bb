// The byte-order mark of UTF-8, which programs on Windows write at the start of a file.
#pragma once

#include <string_view>

namespace conclave {

/// Returns a view of the text without a leading byte-order mark.
constexpr std::string_view without_byte_order_mark(std::string_view text) {
  constexpr std::string_view kMark = "\xef\xbb\xbf";
  return text.substr(text.starts_with(kMark) ? kMark.size() : 0);
}

}  // namespace conclave
