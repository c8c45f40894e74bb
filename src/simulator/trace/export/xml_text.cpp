#include "simulator/trace/export/xml_text.hpp"

#include <algorithm>

#include "core/text/utf8.hpp"

namespace conclave {

std::string xml_text(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::string_view character = text.substr(0, std::max<std::size_t>(1, character_length(text)));
    text.remove_prefix(character.size());
    if (find_bad_byte(character) != std::string_view::npos) continue;
    if (character == "\xef\xbf\xbe" || character == "\xef\xbf\xbf") continue;

    switch (character[0]) {
      case '&': out += "&amp;"; break;
      case '<': out += "&lt;"; break;
      case '>': out += "&gt;"; break;
      case '"': out += "&quot;"; break;
      default: out += character;
    }
  }
  return out;
}

}  // namespace conclave
