// Lists in text. Use this instead of fmt::join, which compiles fmt's formatters again in each translation unit.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>

namespace conclave {

/// The items as "{}" formats them, with `separator` between them.
template <class Items>
[[nodiscard]] std::string join_text(const Items& items, std::string_view separator) {
  std::string text;
  std::string_view before;
  for (const auto& item : items) {
    text += fmt::format("{}{}", before, item);
    before = separator;
  }
  return text;
}

}  // namespace conclave
