// Breaks the lines of a summary so that they fit a terminal.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace conclave {

inline constexpr std::size_t kConsoleColumns = 120;

enum class LineBreaks {
  between_items,  ///< at " · " if possible, else after a comma, else at a space
  between_words,  ///< at a space
};

/// Returns `head`, which takes `indent` columns, and then `text` with a line end. Text that does not fit continues
/// below its beginning. A word is never broken.
inline std::string wrapped_line(std::string head, std::size_t indent, std::string_view text,
                                LineBreaks breaks = LineBreaks::between_items, std::size_t width = kConsoleColumns) {
  constexpr std::string_view kSeparator = " · ";
  const std::size_t room = indent + 40 > width ? 40 : width - indent;
  for (;;) {
    std::size_t fits = 0;  // bytes
    for (std::size_t columns = 0; fits < text.size(); fits++)
      if ((static_cast<unsigned char>(text[fits]) & 0xC0) != 0x80 && columns++ == room) break;
    if (fits == text.size()) break;

    const bool items = breaks == LineBreaks::between_items;
    std::size_t end = items ? text.rfind(kSeparator, fits) : std::string_view::npos, next = end + kSeparator.size();
    if (end == std::string_view::npos) {
      const std::size_t comma = items ? text.rfind(", ", fits - 1) : std::string_view::npos;
      end = comma != std::string_view::npos ? comma + 1 : text.rfind(' ', fits);
      if (end == std::string_view::npos) end = text.find(' ');
      if (end == std::string_view::npos) break;
      next = end + 1;
    }

    head.append(text.substr(0, end)).append("\n").append(indent, ' ');
    text.remove_prefix(next);
  }
  return head.append(text).append("\n");
}

}  // namespace conclave
